/** The interfaces between a protocol and the node that runs it, real or simulated. */
package io.venation.node.internal;
