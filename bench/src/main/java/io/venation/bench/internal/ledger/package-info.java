/**
 * Measures ledgers, also during faults: {@code bench ledger}.
 *
 * <p>Each member is a process, so on few cores the result depends mostly on the wait for a core. The warm-up takes 40
 * s, and 80 s more for receipts. The JVMs still compile afterwards, with a low priority.
 *
 * <p>Plain Aeron Cluster has the ledger's terms, MTU, receive buffers and fsyncs. It also puts many commands into one
 * datagram and one fsync. Its answers repeat the command, while those of Venation and Ratis are empty. Only Venation
 * encrypts, verifies and hashes the commands.
 *
 * <p>The longest write of a hand-over includes the next two seconds, in which the members delete the old log.
 *
 * <p>With {@code --trust nobody}, the client is a member and makes its own receipts. Otherwise it gets them from the
 * leader. So the rates with receipts are not comparable.
 *
 * <p>To see when a paused member has caught up, the benchmark pauses another one, and waits for the next answer.
 */
package io.venation.bench.internal.ledger;
