package io.venation.cli;

import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.text.CommandMetrics;
import io.venation.cli.internal.text.NodeStatusText;
import io.venation.cli.internal.trial.ReservedPorts;
import io.venation.frame.LatticeFrame;
import io.venation.hashing.Kernels;
import io.venation.host.Invitation;
import io.venation.host.NodeContext;
import io.venation.host.NodeDirectory;
import io.venation.host.VenationNode;
import io.venation.journal.Retention;
import io.venation.ledger.Ledger;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.link.Acknowledgement;
import io.venation.link.LinkWriter;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import io.venation.security.NodeKey;
import io.venation.security.Permission;
import io.venation.security.TrustedNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Does what the commands do, while the JVM records a cache of classes for them. The cache also tells the JVM which methods to
 * compile first. The launcher runs this class once for each of its two caches.
 */
final class CacheTraining {
    private static final String NODE = "self";
    private static final String STREAM = "journal";
    /** The first tenth of them are written one at a time. */
    private static final int FRAME_COUNT = 4_000;
    /** Enough for the JVM to learn how signatures work. Otherwise a new node takes 3 times as long for each message. */
    private static final int SIGNATURE_COUNT = 1_000;

    private static final int MESSAGE_COUNT = 50;
    private static final int COMMAND_COUNT = 500;
    private static final long DEADLINE_MS = 1_000;
    private static final long INVITATION_MS = 60_000;

    private CacheTraining() {}

    /**
     * Prints the help, and hashes a file. With a second directory, does the work of a network instead: signs data, exchanges
     * messages between three nodes, changes a ledger, copies a store and a journal, and sends the first directory from this process to itself, with the encryption
     * and the small datagrams of a long line. Without OpenSSL and libgcrypt, the JVM needs a profile of AES-GCM: otherwise it takes
     * most of the processor time of the first seconds of a transfer. Then it ends the JVM.
     *
     * @param args a directory of 20 MB with a file {@code build}, and perhaps one that does not exist.
     * @throws IOException if the directory cannot be written.
     */
    public static void main(final String[] args) throws IOException {
        if (args.length == 1) {
            run("--help");
            run("hash", args[0] + "/build");
            return;
        }
        final Path directory = Files.createDirectory(Path.of(args[1])).toRealPath();
        final String keys = directory.resolve("keys").toString();
        final String address = "127.0.0.1:" + freePort();
        final KeyDirectory keyDirectory = new KeyDirectory(Path.of(keys), new char[0]);
        final TrustedNode self = new TrustedNode(
                NODE,
                keyDirectory.key().id(),
                List.of(
                        new Permission(Permission.Kind.SEND, directory.toString()),
                        new Permission(Permission.Kind.STORE_READ, ""),
                        new Permission(Permission.Kind.READ, STREAM)),
                address);
        keyDirectory.changeTrusted(trusted -> trusted.with(self));
        sign(keyDirectory.key());
        tell(directory);
        sync(args[0], directory, keys);
        link(directory, keys);
        Thread.ofPlatform()
                .daemon()
                .start(() -> System.exit(run("send", args[0], "--to", NODE, "--mtu", "1440", "--keys", keys)));
        final String page = Integer.toString(freePort()); // the default port is for the commands of the user
        run("receive", "--listen", address, "--into", directory.toString(), "--keys", keys, "--page", page);
    }

    private static void sign(final NodeKey key) {
        for (int i = 0; i < SIGNATURE_COUNT; i++) {
            final byte[] data = {(byte) i};
            if (!NodeId.hasSigned(key.publicKey(), data, key.sign(data))) {
                throw new IllegalStateException("a signature is wrong");
            }
        }
    }

    /** Stores a directory, serves the store until the JVM ends, and copies it. */
    private static void sync(final String content, final Path directory, final String keys) throws IOException {
        final String source = directory.resolve("source").toString();
        final String address = "127.0.0.1:" + freePort();
        run("store", "put", content, "--store", source);
        start("store", "serve", "--store", source, "--listen", address, "--keys", keys);
        run("snapshot", "sync", address, directory.resolve("copy").toString(), "--keys", keys);
    }

    /** Writes a journal, and waits until a sink has it. Source and sink run until the JVM ends. */
    private static void link(final Path directory, final String keys) throws IOException {
        final Path journal = directory.resolve(STREAM);
        final String copy = directory.resolve("replica").toString();
        final String address = "127.0.0.1:" + freePort();
        final byte[] payload = new byte[LatticeFrame.LENGTH];
        new SplittableRandom(FRAME_COUNT).nextBytes(payload);
        try (LinkWriter writer =
                LinkWriter.open(journal, Kernels.select(), new Acknowledgement.Replicated(1), Retention.ALL)) {
            start("link", "source", journal.toString(), "--listen=" + address, "--keys=" + keys, "--parity=20");
            start("link", "sink", address, copy, "--keys=" + keys);
            for (int i = 0; i < FRAME_COUNT; i++) {
                writer.offer(new UnsafeBuffer(payload), 0, payload.length);
                if (i < FRAME_COUNT / 10 || i == FRAME_COUNT - 1) {
                    awaitCopy(writer);
                }
            }
        }
    }

    private static void awaitCopy(final LinkWriter writer) throws IOException {
        final long deadlineNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (writer.acknowledged() < writer.control().written()) {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new IOException("the sink has not copied the journal");
            }
            writer.commit().doWork();
            writer.control().awaitReplicated(1, writer.acknowledged(), TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    /** Starts a server with the datagrams of Ethernet, and without a page. */
    private static void start(final String... words) {
        final String[] all = Stream.concat(Stream.of(words), Stream.of("--page=0", "--mtu=1440"))
                .toArray(String[]::new);
        Thread.ofPlatform().daemon().start(() -> run(all));
    }

    /** Lets three nodes exchange messages. */
    private static void tell(final Path directory) throws IOException {
        try (VenationNode first = node(directory.resolve("first"), null, true)) {
            final Invitation invitation = first.invite(INVITATION_MS);
            try (VenationNode second = node(directory.resolve("second"), invitation, false);
                    VenationNode third = node(directory.resolve("third"), invitation, false)) {
                for (int i = 0; i < MESSAGE_COUNT; i++) {
                    for (final VenationNode node : List.of(first, second, third)) {
                        node.broadcast(new byte[] {(byte) i}, DEADLINE_MS).join();
                        node.status().join();
                    }
                }
                run(
                        "node",
                        "status",
                        "--json",
                        "--dir",
                        directory.resolve("second").toString());
                write(first.ledger());
            }
        }
    }

    /** Changes the map of a ledger, and waits for each answer. */
    private static void write(final Ledger ledger) {
        for (int i = 0; i < COMMAND_COUNT; i++) {
            final byte[] entry = {(byte) i};
            final UnsafeBuffer command = new UnsafeBuffer(OrderedMap.put(entry, entry));
            final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
            ledger.submit(command, 0, command.capacity(), i % 2 == 0, outcome::complete);
            outcome.join();
        }
    }

    private static VenationNode node(final Path directory, final Invitation invitation, final boolean hasLedger)
            throws IOException {
        final int port;
        try (ReservedPorts ports = new ReservedPorts(0)) {
            port = ports.first();
        }
        final String address = "127.0.0.1:" + port;
        final NodeContext context = new NodeContext(NodeDirectory.withoutPassword(directory))
                .listen(address)
                .address(address)
                .invitation(invitation)
                .statusFormat(status -> NodeStatusText.of(status, new CommandMetrics(directory)));
        return VenationNode.launch(hasLedger ? context.ledger() : context);
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private static int run(final String... words) {
        return VenationMain.run(
                words,
                new Console(
                        Channels.newChannel(new ByteArrayInputStream(new byte[0])),
                        OutputStream.nullOutputStream(),
                        OutputStream.nullOutputStream()));
    }
}
