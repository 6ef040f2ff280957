/** Connects a fetch with the sources of other modules. It is not part of the API. */
package io.venation.replica.internal;
