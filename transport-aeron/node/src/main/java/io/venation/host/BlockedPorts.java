package io.venation.host;

import io.venation.receipt.Digest;
import java.util.List;

/**
 * UDP ports of a node that other nodes cannot reach, although their TCP connections work. Usually a firewall blocks them.
 *
 * @param node    has the ports.
 * @param ports   all that the ledger needs at the node, in ascending order. Some of them can be open.
 * @param senders nodes whose datagrams get no answer. Empty if only the log of the ledger does not arrive.
 * @param message the problem and its remedy, in one line.
 */
public record BlockedPorts(Digest node, List<Integer> ports, List<Digest> senders, String message) {}
