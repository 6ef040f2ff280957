package io.venation.host.internal.ledger;

import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.LineOptions;
import io.venation.host.internal.cluster.NodeChannels;
import io.venation.host.internal.connection.KnownMembers;
import io.venation.host.internal.connection.Peers;
import io.venation.receipt.Digest;
import io.venation.security.internal.DatagramKeys;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.ErrorHandler;

/** The parts of a node that all its ledgers use. The main ledger closes the driver, while it holds the lock of this object. */
public record LedgerResources(
        Peers peers,
        KnownMembers nodes,
        NodeChannels channels,
        EmbeddedDriver driver,
        Supplier<List<Digest>> neighbours,
        CheckedSignatures signatures,
        ErrorHandler errors,
        Consumer<String> warnings,
        boolean usesStore) {
    /** Starts the media driver. */
    public static LedgerResources launch(
            final Peers peers,
            final KnownMembers nodes,
            final NodeChannels channels,
            final Supplier<List<Digest>> neighbours,
            final ErrorHandler errors,
            final Consumer<String> warnings,
            final boolean usesStore)
            throws IOException {
        final EmbeddedDriver driver = EmbeddedDriver.launch(
                LineOptions.ofProperties(), EmbeddedDriver.LOCAL_SILENCE_NS, new DatagramKeys(), channels);
        return new LedgerResources(
                peers, nodes, channels, driver, neighbours, new CheckedSignatures(), errors, warnings, usesStore);
    }
}
