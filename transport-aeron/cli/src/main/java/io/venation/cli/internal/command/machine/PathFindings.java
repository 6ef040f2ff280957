package io.venation.cli.internal.command.machine;

import io.venation.security.internal.HostAddresses;
import io.venation.session.PathReport;
import io.venation.session.PathStatus;
import io.venation.session.TcpFallback;
import io.venation.tuning.internal.Finding;
import io.venation.tuning.internal.Finding.Severity;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Explains the test of a network path.
 *
 * @param server its address.
 * @param ownId  of this node; null without keys.
 */
record PathFindings(InetSocketAddress server, String ownId) {
    /** A stream still works above this loss, but at a much lower rate. */
    private static final double HIGH_LOSS = 0.03;

    private static final int ETHERNET_MTU = 1_500;

    /** Returns the command that admits a protocol at the server. */
    String inboundRule(final String protocol) {
        return rule("INPUT -p " + protocol + " --dport", "the server");
    }

    private String rule(final String match, final String place) {
        return "sudo " + (server.getAddress().getAddress().length == 4 ? "iptables" : "ip6tables") + " -I " + match
                + " " + server.getPort() + " -j ACCEPT # on " + place;
    }

    List<Finding> of(final PathReport report) {
        final List<Finding> findings = new ArrayList<>();
        if (report.node() != null) {
            findings.add(Finding.ok("keys", "the server is " + report.node() + ", and both ends trust each other"));
        }
        final PathStatus status = report.status();
        if (status == null) {
            findings.add(noProbes(report));
            return findings;
        }
        if (report.command() != null) {
            findings.add(permission(report));
        }
        findings.add(outbound(report));
        if (report.arrivedCount() > 0) {
            findings.add(inbound(report));
        }
        if (report.observed() != null) {
            findings.add(nat(report));
        }
        if (report.returnedCount() > 0) {
            findings.add(mtu(report));
        }
        if (status.roundTripNs() > 0) {
            findings.add(Finding.ok(
                    "round trip",
                    format("%.2f ms over %s", status.roundTripNs() / 1e6, isBlocked(report) ? "TCP" : "UDP")));
        }
        if (report.returnedCount() > 0) {
            findings.add(loss(report));
        }
        return findings;
    }

    private Finding noProbes(final PathReport report) {
        return report.node() != null
                ? Finding.warning(
                        "UDP",
                        "not tested: the server is a node, or has an external media driver",
                        "An external driver needs UDP in both directions, without NAT at this site."
                                + " For a node, run: venation node status",
                        null)
                : new Finding(
                        "UDP",
                        Severity.ERROR,
                        "no answer from port " + server.getPort(),
                        "Check that Venation runs there with --open. Without keys, there is no fallback to TCP,"
                                + " so each firewall must admit this port.",
                        inboundRule("udp"));
    }

    private Finding permission(final PathReport report) {
        final String command = "`" + report.command() + "`";
        return report.missingPermission() == null
                ? Finding.ok("permission", "this node may use " + command)
                : new Finding(
                        "permission",
                        Severity.ERROR,
                        "this node may not use " + command,
                        "The server refuses its sessions. Add the permission to those that `venation keys list` shows there.",
                        "venation keys trust NAME " + ownId + " --allow " + report.missingPermission()
                                + " # on the server");
    }

    private Finding outbound(final PathReport report) {
        final String evidence = format("%d of %d probes have arrived", report.arrivedCount(), report.sentCount());
        return report.arrivedCount() > 0
                ? Finding.ok("UDP to the server", evidence)
                : blocked(
                        "UDP to the server",
                        evidence,
                        report,
                        "Allow UDP to port " + server.getPort()
                                + " in each firewall on the way, and in a port forwarding.",
                        inboundRule("udp"));
    }

    private Finding inbound(final PathReport report) {
        final String evidence = format("%d of %d answers have arrived", report.returnedCount(), report.arrivedCount());
        return report.returnedCount() > 0
                ? Finding.ok("UDP from the server", evidence)
                : blocked(
                        "UDP from the server",
                        evidence,
                        report,
                        "Allow UDP from port " + server.getPort() + " of the server in each firewall on the way. If the"
                                + " server has several addresses, give this one to its --listen.",
                        rule("INPUT -p udp --sport", "this machine"));
    }

    private static boolean isBlocked(final PathReport report) {
        return report.status().udp() != PathStatus.Udp.WORKS;
    }

    private static Finding blocked(
            final String check,
            final String evidence,
            final PathReport report,
            final String remedy,
            final String command) {
        final boolean hasTcp = report.tcp() != null && report.tcp() != TcpFallback.NEVER;
        return new Finding(
                check,
                hasTcp ? Severity.WARN : Severity.ERROR,
                evidence,
                (hasTcp
                                ? "Sessions use TCP, which is slower on long paths. "
                                : "Sessions fail, because the server takes no data over TCP. ")
                        + remedy,
                command);
    }

    private static Finding nat(final PathReport report) {
        return Finding.ok(
                "NAT",
                report.status().hasNat()
                        ? "the server sees " + text(report.local()) + " as " + text(report.observed())
                                + ". This needs no setting"
                        : "none");
    }

    private static String text(final InetSocketAddress address) {
        final String host = address.getAddress().getHostAddress();
        return HostAddresses.text(host, address.getPort());
    }

    private static Finding mtu(final PathReport report) {
        final PathStatus status = report.status();
        if (isBlocked(report)) {
            return blocked(
                    "MTU",
                    "short packets arrive, but none of 1,280 bytes",
                    report,
                    "Raise the MTU of the tunnel on the way to at least 1,280.",
                    null);
        }
        final String evidence = format("%,d to the server, %,d from it", status.sendMtu(), status.receiveMtu());
        return Finding.ok("MTU", status.mtu() < ETHERNET_MTU ? evidence + ". Venation adapts its datagrams" : evidence);
    }

    static Finding lostBatches() {
        return Finding.warning(
                "batches",
                "single datagrams arrive, but none that leave in a batch",
                "Sessions send each datagram on its own, which is slower. Check the network devices of both machines.",
                "sudo ethtool -K DEVICE tx-udp-segmentation off");
    }

    private static Finding loss(final PathReport report) {
        final double outbound = 1 - (double) report.arrivedCount() / report.sentCount();
        final double inbound = 1 - (double) report.returnedCount() / report.arrivedCount();
        final String evidence = report.node() == null
                ? format("%.1f %% in both directions together", 100 * outbound)
                : format("%.1f %% to the server, %.1f %% from it", 100 * outbound, 100 * inbound);
        return Math.max(outbound, inbound) <= HIGH_LOSS
                ? Finding.ok("loss", evidence)
                : Finding.warning(
                        "loss",
                        evidence,
                        "Repairs delay messages, and lower the rate. Check the devices on the way.",
                        null);
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation needs a library
    private static String format(final String format, final Object... values) {
        return String.format(Locale.ROOT, format, values);
    }
}
