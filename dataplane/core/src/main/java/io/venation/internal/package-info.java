/** Contains the handling of files, memory and threads that the modules share. It is not part of the API. */
package io.venation.internal;
