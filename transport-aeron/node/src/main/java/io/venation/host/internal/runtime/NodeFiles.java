package io.venation.host.internal.runtime;

import io.venation.host.Invitation;
import io.venation.internal.PrivateFiles;
import io.venation.internal.SystemLock;
import io.venation.ledger.Epoch;
import io.venation.ledger.internal.LedgerDefinition;
import io.venation.node.internal.Message;
import io.venation.overlay.internal.OverlayCodec;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.security.KeyDirectory;
import io.venation.security.TrustedNode;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;

/** Reads and writes the files of a node. {@code NodeDirectory} lists them. Any thread. */
public final class NodeFiles {
    /** Name of the file with the state of the overlay. */
    public static final String OVERLAY = "overlay";
    /**
     * Name of a file that marks the store of a node. The path is not enough, because a link or a mount can lead to the store. It is empty,
     * or contains the number of the last sweep and its complement. Earlier versions have written no complement.
     */
    public static final String FRAMES_MARKER = "of-network";

    private static final String NETWORK = "network";
    private static final String INVITATIONS = "keys/invitations"; // in the directory that KeyDirectory keeps private
    private static final String JOINED = "keys/joined"; // contains a secret too
    /** Beside the key, because the node must remember it if it loses the directory of the ledger. */
    private static final String JOINED_EPOCH = "keys/epoch";

    private static final String VOTED = "keys/voted";

    private static final String FRAMES = "frames";
    private static final String EVIDENCE = "evidence";
    private static final String ADDRESS = "address";
    private static final String ENTRY = "entry";
    private static final String LOCK = PrivateFiles.LOCK;
    private static final int KEY_LENGTH = 32;
    /** Digits of the id of a ledger in the names of its files. */
    private static final int ID_LENGTH = 16;
    /** Bytes before a state or a change: its length and its hash. */
    static final int RECORD_HEADER_LENGTH = Integer.BYTES + ReceiptLayout.DIGEST_LENGTH;

    /** Directories of the nodes in this process. */
    private static final Set<Path> LOCKED = ConcurrentHashMap.newKeySet();

    private final Path path;
    private final KeyDirectory keys;
    /** End of the names of the files of a ledger. Empty for the main ledger. */
    private final String suffix;

    /** Describes a directory, which need not exist. */
    public NodeFiles(final Path path, final KeyDirectory keys) {
        this(path, keys, "");
    }

    private NodeFiles(final Path path, final KeyDirectory keys, final String suffix) {
        this.path = path;
        this.keys = keys;
        this.suffix = suffix;
    }

    /** Returns this directory with the files of a named ledger, instead of those of the main ledger. */
    public NodeFiles of(final LedgerDefinition ledger) {
        return new NodeFiles(
                path, keys, "-" + ledger.name() + "-" + ledger.id().toString().substring(0, ID_LENGTH));
    }

    /** Returns the directory for the logs and the state of the ledger. */
    public Path ledger() {
        return path.resolve("ledger" + suffix);
    }

    /** Returns the place of the keys. */
    public static Path keysIn(final Path path) {
        return path.resolve("keys");
    }

    /** Returns whether a directory contains the frames that a node stores for its network. */
    public static boolean isOfNetwork(final Path store) {
        return Files.exists(store.resolve(FRAMES_MARKER))
                || (store.endsWith(FRAMES) && Files.exists(store.resolveSibling(NETWORK))); // of an earlier build
    }

    /** Returns the directory for the frames of the network. */
    public Path frames() {
        return path.resolve(FRAMES);
    }

    /** Returns the directory for extra copies of frames of a public network. */
    public Path copies() {
        return path.resolve("copies");
    }

    /** Returns the directory for proofs against other nodes. */
    public Path evidence() {
        return path.resolve(EVIDENCE + suffix);
    }

    /** Returns the path of the directory. */
    public Path path() {
        return path;
    }

    /** Returns the key of the node, and the nodes that it trusts. */
    public KeyDirectory keys() {
        return keys;
    }

    /**
     * Excludes other processes until the result is closed.
     *
     * @return the lock.
     * @throws IOException if another process has it, or the directory cannot be made.
     */
    public AutoCloseable lock() throws IOException {
        prepare();
        final Path directory = path.toRealPath();
        if (!LOCKED.add(directory)) { // a POSIX lock ends when this process closes any channel of the file
            throw isRunning();
        }
        try {
            return lockFile(directory);
        } catch (final IOException e) {
            LOCKED.remove(directory);
            throw e;
        }
    }

    /** Makes the directory of a new node durable, and private unless it contains other files than the keys. */
    private void prepare() throws IOException {
        if (Files.exists(path.resolve(LOCK))) {
            return;
        }
        if (Files.isDirectory(path) && isUnused()) {
            PrivateFiles.claim(path, StoreFiles.PLAIN::forceDirectory);
        } else {
            PrivateFiles.createDirectories(path);
        }
    }

    private boolean isUnused() throws IOException {
        try (Stream<Path> entries = Files.list(path)) {
            return entries.allMatch(entry -> entry.equals(keysIn(path)) || entry.endsWith("lost+found"));
        }
    }

    private AutoCloseable lockFile(final Path directory) throws IOException {
        final FileChannel channel = FileChannel.open(
                path.resolve(LOCK), Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE), PrivateFiles.FILE);
        try {
            final SystemLock lock = SystemLock.tryTake(channel, false);
            if (lock == null) {
                throw isRunning();
            }
            return () -> {
                if (channel.isOpen()) { // otherwise another node of this process may have the directory now
                    try (channel) {
                        lock.close();
                    }
                    LOCKED.remove(directory);
                }
            };
        } catch (final IOException e) {
            channel.close();
            throw e;
        }
    }

    private IOException isRunning() {
        return new IOException(path + ": a node is running in this directory. Choose another one with --dir");
    }

    /** Returns how the network began, or null if the node has not joined one with its current key. */
    public Founding founding() throws IOException {
        final byte[] file = read(NETWORK);
        if (file == null) {
            return null;
        }
        final String[] words =
                new String(file, StandardCharsets.US_ASCII).strip().split(" ", -1);
        try {
            return words.length == 3 && words[2].equals(keys.key().id().toString())
                    ? new Founding(Digest.parse(words[0]), Digest.parse(words[1]))
                    : null;
        } catch (final IllegalArgumentException e) {
            throw damaged(NETWORK);
        }
    }

    /** Returns the public network of which this node is a guest, or null. */
    public Invitation entry() throws IOException {
        final byte[] line = read(ENTRY);
        return line == null ? null : Invitation.parse(new String(line, StandardCharsets.US_ASCII));
    }

    /** Returns the name of the node that has made a join line. The user can have chosen it. */
    public String entryName(final Invitation entry) throws IOException {
        final TrustedNode known = keys.trusted().find(entry.node());
        return known == null ? entry.node().name() : known.name();
    }

    public void entry(final Invitation entry) throws IOException {
        replace(ENTRY, lineOf(entry));
    }

    /** Records the line with which the node has joined its network, or null if it has founded the network. */
    public void joinedWith(final Invitation invitation) throws IOException {
        replace(JOINED, invitation == null ? new byte[0] : lineOf(invitation));
    }

    /** Records another line of the same network. The earlier ones stay, because the options of a service can contain them. */
    public void joinedAgainWith(final Invitation invitation) throws IOException {
        replace(JOINED, (joinedLines() + invitation.line() + "\n").getBytes(StandardCharsets.US_ASCII));
    }

    public boolean hasJoinedWith(final Invitation invitation) throws IOException {
        return joinedLines().lines().anyMatch(invitation.line()::equals);
    }

    private String joinedLines() throws IOException {
        final byte[] file = read(JOINED);
        return file == null ? "" : new String(file, StandardCharsets.US_ASCII);
    }

    /** Records that this node is no guest. */
    public void forgetEntry() throws IOException {
        Files.deleteIfExists(path.resolve(ENTRY));
    }

    /** Returns whether a node of another network has used its ledger here. */
    public boolean hasLedgerOfAnother(final Founding founding) throws IOException {
        final byte[] file = read(NETWORK);
        return file != null
                && Files.exists(ledger())
                && !new String(file, StandardCharsets.US_ASCII)
                        .startsWith(founding.founder() + " " + founding.nonce() + " ");
    }

    /** Ends the join lines that this node has printed. */
    public void forgetInvitations() throws IOException {
        replace(INVITATIONS, new byte[0]); // so invitationKey() makes a new key
    }

    private static byte[] lineOf(final Invitation invitation) {
        return (invitation.line() + "\n").getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns whether a node with another key has joined a network here. */
    public boolean hasOldNetwork() throws IOException {
        return read(NETWORK) != null && founding() == null;
    }

    public void founding(final Founding founding) throws IOException {
        final String line =
                founding.founder() + " " + founding.nonce() + " " + keys.key().id() + "\n";
        replace(NETWORK, line.getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns the address of the node, for commands. */
    public String address() throws IOException {
        final String address = lastAddress();
        if (address == null) {
            throw new IOException(path + ": no node has run here. Start one: venation node start");
        }
        return address;
    }

    /** Returns the address of the node that runs here or has run last, or null if there was none. */
    public String lastAddress() throws IOException {
        final byte[] address = read(ADDRESS);
        return address == null ? null : new String(address, StandardCharsets.US_ASCII).strip();
    }

    /** Records the address of the node. */
    public void address(final String address) throws IOException {
        prepare();
        replace(ADDRESS, (address + "\n").getBytes(StandardCharsets.US_ASCII));
    }

    /** Makes an invitation to the network of this node. */
    public Invitation invite(final long endMs) throws IOException {
        return new Invitation(address(), keys.key().id(), InvitationSecrets.secret(invitationKey(), endMs));
    }

    /** Returns the key of the invitations. Makes it on first use. */
    public byte[] invitationKey() throws IOException {
        final byte[] key = read(INVITATIONS);
        if (key != null && key.length == KEY_LENGTH) {
            return key;
        }
        final byte[] made = new byte[KEY_LENGTH];
        new SecureRandom().nextBytes(made);
        replace(INVITATIONS, made);
        return made;
    }

    /** Returns the file with the state of a protocol. */
    public Path stateFile(final String protocol) {
        return path.resolve(protocol + suffix);
    }

    /** Returns the two copies of the record of the states that this node has signed, see {@code MemberFiles}. */
    public List<Path> signedCopies() {
        return List.of(path.resolve("keys/signed" + suffix), path.resolve("signed" + suffix));
    }

    /** Returns the last epoch of the ledger in which this node was a member, or null. */
    public Epoch joinedEpoch() throws IOException {
        final byte[] file = read(JOINED_EPOCH + suffix);
        try {
            return file == null ? null : Epoch.parse(file);
        } catch (final IllegalArgumentException e) {
            throw damaged(JOINED_EPOCH + suffix);
        }
    }

    /** Records that this node is a member of an epoch, before it becomes one. */
    public void joinedEpoch(final Epoch epoch) throws IOException {
        replace(JOINED_EPOCH + suffix, epoch.toBytes());
    }

    /** Returns whether this node has voted in a ledger with its present key. */
    public boolean hasVoted(final Digest ledger) throws IOException {
        return Arrays.equals(read(VOTED + suffix), voter(ledger));
    }

    /** Records that this node votes. The record is beside the key, so that it survives if a user deletes the other files. */
    public void voted(final Digest ledger) throws IOException {
        replace(VOTED + suffix, voter(ledger));
    }

    private byte[] voter(final Digest ledger) throws IOException {
        return (ledger + " " + keys.key().id() + "\n").getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns the durable state of the overlay, or null if there is none. */
    public Message overlayState() throws IOException {
        final byte[] encoded = state(OVERLAY);
        try {
            return encoded == null ? null : new OverlayCodec().decode(new UnsafeBuffer(encoded), 0, encoded.length);
        } catch (final IllegalArgumentException e) {
            throw new IOException(
                    path + ": another version of Venation has written it. Start the node with that version", e);
        }
    }

    /** Replaces the state of the overlay while the node is not running. */
    public void overlayState(final Message state) throws IOException {
        state(OVERLAY, ProtocolHost.encode(new OverlayCodec(), state));
    }

    /** Returns the encoded state of a protocol, or null if there is none. */
    public byte[] state(final String protocol) throws IOException {
        final List<byte[]> all = states(protocol);
        return all.isEmpty() ? null : all.getFirst();
    }

    /** Returns a state, or null if it is missing or damaged. */
    public byte[] intactState(final String name) throws IOException {
        try {
            return state(name);
        } catch (final FileSystemException e) { // for example, a wrong owner
            throw e;
        } catch (final IOException e) {
            return null;
        }
    }

    /**
     * Returns the encoded state of a protocol, and its later changes.
     *
     * <pre>
     *   length, hash, state │ length, hash, change │ length, hash, change │ …
     * </pre>
     *
     * <p>A loss of power can damage only the last change, because each change is durable before the next one is written.
     */
    List<byte[]> states(final String protocol) throws IOException {
        final byte[] file = read(protocol + suffix);
        final List<byte[]> all = new ArrayList<>();
        int offset = 0;
        while (file != null && offset < file.length) {
            final int length = file.length - offset < RECORD_HEADER_LENGTH
                    ? -1
                    : ByteBuffer.wrap(file).getInt(offset);
            final long end = (long) offset + RECORD_HEADER_LENGTH + length;
            if (length < 0 || end > file.length || !isRecord(file, offset, (int) end)) {
                if (all.isEmpty() || (length > 0 && end < file.length && !isEmpty(file, offset + Integer.BYTES))) {
                    throw damaged(protocol + suffix);
                }
                break;
            }
            all.add(Arrays.copyOfRange(file, offset + RECORD_HEADER_LENGTH, (int) end));
            offset = (int) end;
        }
        return all;
    }

    /** Returns whether a file ends with zeroes. A loss of power can also cut the length before them. */
    private static boolean isEmpty(final byte[] file, final int from) {
        return Arrays.equals(file, from, file.length, new byte[file.length - from], 0, file.length - from);
    }

    private static boolean isRecord(final byte[] file, final int offset, final int end) {
        return Digest.of(Arrays.copyOfRange(file, offset + RECORD_HEADER_LENGTH, end))
                .equals(Digest.read(file, offset + Integer.BYTES));
    }

    private static ByteBuffer toRecord(final byte[] state) {
        final byte[] bytes = new byte[RECORD_HEADER_LENGTH + state.length];
        Digest.of(state).write(bytes, Integer.BYTES);
        return ByteBuffer.wrap(bytes).putInt(0, state.length).put(RECORD_HEADER_LENGTH, state);
    }

    public void state(final String protocol, final byte[] state) throws IOException {
        StoreFiles.PLAIN.replace(path.resolve(protocol + suffix), toRecord(state));
    }

    /**
     * Adds a change to the state of a protocol.
     *
     * @param offset length of the file before. If the last call has failed, repeat it with the same offset.
     */
    void change(final String protocol, final byte[] change, final long offset) throws IOException {
        final Path file = path.resolve(protocol + suffix);
        try (FileChannel channel = StoreFiles.open(file, StandardOpenOption.WRITE)) {
            StoreFiles.write(channel, toRecord(change), offset);
            StoreFiles.PLAIN.force(file, channel);
        }
    }

    private IOException damaged(final String name) {
        return new IOException(path.resolve(name) + ": is damaged. Delete " + path
                + ", and join the network again with a new line from `venation node invite`");
    }

    private byte[] read(final String name) throws IOException {
        final Path file = path.resolve(name);
        return Files.notExists(file, LinkOption.NOFOLLOW_LINKS) ? null : Files.readAllBytes(file);
    }

    private void replace(final String name, final byte[] contents) throws IOException {
        StoreFiles.PLAIN.replace(path.resolve(name), ByteBuffer.wrap(contents));
    }
}
