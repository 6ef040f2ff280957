/** Connects the TLS connections to the network paths of sessions. Not for users. */
package io.venation.security.internal;
