/** Contains native functions for the other modules of Venation. It is no part of the public API. */
package io.venation.nativehash.internal;
