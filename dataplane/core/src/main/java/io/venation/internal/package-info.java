/** Contains the handling of files that stores and keys share. It is not part of the API. */
package io.venation.internal;
