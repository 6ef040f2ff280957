/** Contains what both ends of a connection share: the channel, its lanes and the repair. */
package io.venation.link.internal.wire;
