package io.venation.host;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.venation.host.internal.cluster.MemberFiles;
import io.venation.host.internal.runtime.Founding;
import io.venation.host.internal.runtime.NodeFiles;
import io.venation.host.internal.store.DamagedFrames;
import io.venation.host.internal.store.NetworkStore;
import io.venation.ledger.Epoch;
import io.venation.node.internal.Message;
import io.venation.overlay.internal.Overlay;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import io.venation.security.Permission;
import io.venation.store.MappedFrameStore;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Checks the files of a node before it starts, except those of its ledgers. Repairs a damaged file and reports that, or fails with a line
 * that names the file and the remedy. One thread, which has locked the directory.
 */
final class DirectoryCheck {
    /** A copy of the file {@code network}, which has no hash of its own. */
    private static final String NETWORK_COPY = "keys/network";

    private static final String DAMAGED = ": is missing or damaged. ";

    private final NodeFiles directory;
    private final Path network;
    private final Consumer<String> reports;

    DirectoryCheck(final NodeFiles directory, final Consumer<String> reports) {
        this.directory = directory;
        this.reports = reports;
        network = directory.path().resolve("network");
    }

    /** Checks all files. A node with a join line can get more of them from the network. */
    void run(final boolean hasJoinLine) throws IOException {
        for (final String fault : directory.keys().trusted().faults()) {
            reports.accept(directory.keys().path().resolve(KeyDirectory.TRUSTED) + ": " + fault
                    + ". Correct or delete the line");
        }
        final boolean hasOverlay = directory.intactState(NodeFiles.OVERLAY) != null;
        checkNetwork(hasOverlay ? directory.overlayState() : null, hasJoinLine);
        if (!hasOverlay && !hasJoinLine && directory.founding() != null && hasOtherNodes()) {
            // Alone, the node could find no other one, or admit removed ones.
            throw new IOException(directory.path().resolve(NodeFiles.OVERLAY) + DAMAGED
                    + "Join again with a line from `venation node invite`: venation node start --join FILE");
        }
        discardIfDamaged(NodeFiles.OVERLAY);
        checkEntry();
        discardIfDamaged(DamagedFrames.NAME);
        if (MappedFrameStore.suite(directory.frames())
                .isPresent()) { // otherwise only this file shows that frames are lost
            discardIfDamaged(NetworkStore.STATE);
        }
    }

    /** Returns whether a node has joined another one, or may have admitted one. */
    private boolean hasOtherNodes() throws IOException {
        final boolean isFounder = directory
                .founding()
                .founder()
                .equals(directory.keys().key().id().digest());
        final Epoch joined = MemberFiles.namedEpoch(directory);
        return !isFounder
                || (joined != null && joined.members().size() > 1)
                || !directory.keys().trusted().faults().isEmpty() // a damaged line can have named a member
                || directory.keys().trusted().nodes().stream()
                        .anyMatch(node -> node.permissions().contains(Permission.MEMBER));
    }

    /** Makes the copy for the next check, after the node has founded or joined its network. */
    void copyNetwork() throws IOException {
        final byte[] line = Files.readAllBytes(network);
        if (!Arrays.equals(line, directory.intactState(NETWORK_COPY))) {
            directory.state(NETWORK_COPY, line);
        }
    }

    private void checkNetwork(final Message overlay, final boolean hasJoinLine) throws IOException {
        final boolean exists = Files.exists(network, LinkOption.NOFOLLOW_LINKS);
        final byte[] copy = directory.intactState(NETWORK_COPY);
        final boolean hasLedger =
                Files.exists(directory.ledger().resolve("store")); // an empty folder can be a mount point
        if (!exists && (copy == null || hasJoinLine) && !hasLedger) { // a new node
            Files.deleteIfExists(directory.path().resolve(NETWORK_COPY));
            return;
        }
        if (copy != null
                && new String(copy, US_ASCII)
                        .endsWith(" " + directory.keys().key().id() + "\n")) {
            restore(network, copy);
        } else if (exists ? !isPlausible(text(network), overlay) : !hasJoinLine) {
            throw new IOException(
                    network + DAMAGED + "Restore it from a copy, or start a new node in another directory");
        }
    }

    /** Checks the file {@code network} without its copy. The known nodes have signed their addresses for the right network. */
    private static boolean isPlausible(final String line, final Message overlay) {
        final String[] words = line.strip().split(" ", -1);
        if (words.length != 3) {
            return false;
        }
        final Digest id;
        try {
            NodeId.parse(words[2]);
            id = new Founding(Digest.parse(words[0]), Digest.parse(words[1])).network();
        } catch (final IllegalArgumentException e) {
            return false;
        }
        return overlay == null || Overlay.canBelongTo(overlay, id);
    }

    /** A guest has its join line twice. */
    private void checkEntry() throws IOException {
        final Path entry = directory.path().resolve("entry");
        if (isForGuests(text(entry))) {
            return;
        }
        final String joined = text(directory.keys().path().resolve("joined"));
        if (isForGuests(joined)) {
            restore(entry, joined.getBytes(US_ASCII));
        } else if (Files.exists(entry)) {
            throw new IOException(entry + DAMAGED + "Restore it from a copy, or start a new node in another directory");
        }
    }

    private static boolean isForGuests(final String line) {
        try {
            return Invitation.parse(line).isForGuests();
        } catch (final IllegalArgumentException e) {
            return false;
        }
    }

    private static String text(final Path file) throws IOException {
        return Files.exists(file, LinkOption.NOFOLLOW_LINKS) ? new String(Files.readAllBytes(file), US_ASCII) : "";
    }

    private void restore(final Path file, final byte[] contents) throws IOException {
        if (!text(file).equals(new String(contents, US_ASCII))) {
            StoreFiles.PLAIN.replace(file, ByteBuffer.wrap(contents));
            reports.accept(file + ": was missing or damaged, and is restored");
        }
    }

    /** Deletes a damaged state that the node can get from the other nodes. */
    private void discardIfDamaged(final String name) throws IOException {
        final Path file = directory.path().resolve(name);
        if (directory.intactState(name) == null && Files.deleteIfExists(file)) {
            reports.accept(file + ": was damaged. The node rebuilds it");
        }
    }
}
