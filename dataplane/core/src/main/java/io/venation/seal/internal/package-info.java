/** Helps other modules to move sealed frames. This package is not part of the API. */
package io.venation.seal.internal;
