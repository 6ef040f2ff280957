/**
 * Writes atomic batches of messages, each exactly once for its producer. The sequences of the producers are annotations in the stream, so
 * each site has them, and a rewind removes them with their messages.
 */
package io.venation.link.internal.batch;
