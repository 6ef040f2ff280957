/** Gives each protocol of a node a thread, a signer and durable files. All other parts use this one. */
package io.venation.host.internal.runtime;
