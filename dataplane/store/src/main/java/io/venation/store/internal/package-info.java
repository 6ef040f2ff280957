/** Contains the handling of system errors that the modules share. It is not part of the API. */
package io.venation.store.internal;
