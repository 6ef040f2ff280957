package io.venation.host;

import io.venation.internal.PrivateFiles;
import io.venation.ledger.Epoch;
import io.venation.ledger.LedgerDefinition;
import io.venation.node.Message;
import io.venation.overlay.OverlayCodec;
import io.venation.receipt.Digest;
import io.venation.receipt.ReceiptLayout;
import io.venation.security.KeyDirectory;
import io.venation.security.TrustedNode;
import io.venation.store.StoreFiles;
import io.venation.tuning.internal.UserDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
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

/**
 * Contains everything of a node that must survive a restart. Only its owner can read a new one.
 *
 * <pre>
 *   keys/              the key of the node and the trusted nodes, see {@link KeyDirectory}
 *   keys/invitations   32-byte key of all invitations that this node makes
 *   keys/joined        the join lines with which the node has joined; empty at a founder
 *   keys/epoch         last epoch of the ledger in which the node was a member
 *   keys/voted         id of the ledger, and the node id with which this node has voted there
 *   keys/signed, signed   two copies of the last states of the ledger that the node has signed
 *   ledger/            logs and state of the ledger
 *   frames/            frames that the node stores for the network
 *   network            how the network began, and the id with which this node has joined it
 *   entry              only if the node is a guest: the join line of a public network
 *   copies/            its extra copies of frames of that network
 *   proof              its last proof of work, with a hash
 *   address            HOST:PORT at which other nodes reach this one, or have reached it last
 *   overlay, epochs, consensus, shards   states of protocols, see {@link #states}
 *   evidence/          proofs that other members of the ledger have lied
 *   lock               locked by the system while the node runs
 * </pre>
 *
 * <p>A named ledger has its own {@code keys/epoch}, {@code keys/voted}, {@code signed}, {@code ledger/}, {@code epochs}, {@code consensus} and
 * {@code evidence/}. Their names end
 * with its name and the start of its id, for example {@code ledger-paris-5f1c09a2b7e3d481/}.
 *
 * <p>Except for changes of these states, each file is replaced as a whole. Any thread.
 */
public final class NodeDirectory {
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

    /**
     * Describes a directory, which need not exist.
     *
     * @param path of the directory.
     * @param keys the directory at {@link #keysIn}.
     */
    public NodeDirectory(final Path path, final KeyDirectory keys) {
        this(path, keys, "");
    }

    private NodeDirectory(final Path path, final KeyDirectory keys, final String suffix) {
        this.path = path;
        this.keys = keys;
        this.suffix = suffix;
    }

    /**
     * Describes a directory whose key has no password, for nodes that a trial or a benchmark starts.
     *
     * @param path of the directory, which need not exist.
     * @return the directory.
     */
    public static NodeDirectory withoutPassword(final Path path) {
        return new NodeDirectory(path, new KeyDirectory(keysIn(path), new char[0]));
    }

    /** Returns this directory with the files of a named ledger, instead of those of the main ledger. */
    NodeDirectory of(final LedgerDefinition ledger) {
        return new NodeDirectory(
                path, keys, "-" + ledger.name() + "-" + ledger.id().toString().substring(0, ID_LENGTH));
    }

    /** Returns the directory for the logs and the state of the ledger. */
    Path ledger() {
        return path.resolve("ledger" + suffix);
    }

    /**
     * Returns the place of the keys.
     *
     * @param path of the directory of a node.
     * @return path for a {@link KeyDirectory}.
     */
    public static Path keysIn(final Path path) {
        return path.resolve("keys");
    }

    /**
     * Returns the directory that commands use by default.
     *
     * @return {@code venation/node} in {@code $XDG_DATA_HOME}, or in {@code $HOME/.local/share} if that is not set.
     *     A node that exists only below {@code user.home} is used there.
     */
    public static Path defaultPath() {
        return UserDirectory.DATA.find("venation/node", "keys/key.p12");
    }

    /**
     * Returns whether a directory contains the frames that a node stores for its network. None of them has a root there.
     *
     * @param store directory of a store.
     */
    public static boolean isOfNetwork(final Path store) {
        return Files.exists(store.resolve(KeptFrames.MARKER))
                || store.endsWith(FRAMES) && Files.exists(store.resolveSibling(NETWORK)); // of an earlier build
    }

    /** Returns the directory for the frames of the network. */
    Path frames() {
        return path.resolve(FRAMES);
    }

    /** Returns the directory for extra copies of frames of a public network. */
    Path copies() {
        return path.resolve("copies");
    }

    /** Returns the directory for proofs against other nodes. */
    Path evidence() {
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
     * Lets this process connect to the node whose key it uses. A running node must not share these {@link #keys}, because
     * this call replaces the members that they trust.
     *
     * @return the name of that node.
     * @throws IOException if the key cannot be read.
     */
    public String trustSelf() throws IOException {
        final TrustedNode self = TrustedNode.unnamed(keys.key().id(), List.of(), "");
        keys.trustMembers(() -> List.of(self));
        return self.name();
    }

    /**
     * Excludes other processes until the result is closed.
     *
     * @return the lock.
     * @throws IOException if another process has it, or the directory cannot be made.
     */
    AutoCloseable lock() throws IOException {
        prepare();
        final Path directory = path.toRealPath();
        if (!LOCKED.add(directory)) { // the system's lock ends when this process closes any channel of the file
            throw isRunning();
        }
        try {
            final FileChannel channel = lockFile();
            return () -> {
                if (channel.isOpen()) { // otherwise another node of this process may have the directory now
                    channel.close();
                    LOCKED.remove(directory);
                }
            };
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

    private FileChannel lockFile() throws IOException {
        final FileChannel channel = FileChannel.open(
                path.resolve(LOCK), Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE), PrivateFiles.FILE);
        try {
            if (channel.tryLock() != null) {
                return channel;
            }
            throw isRunning();
        } catch (final IOException e) {
            channel.close();
            throw e;
        }
    }

    private IOException isRunning() {
        return new IOException(path + ": a node is running in this directory. Choose another one with --dir");
    }

    /** Returns how the network began, or null if the node has not joined one with its current key. */
    Founding founding() throws IOException {
        final byte[] file = read(NETWORK);
        if (file == null) {
            return null;
        }
        final String[] words =
                new String(file, StandardCharsets.US_ASCII).strip().split(" ");
        try {
            return words.length == 3 && words[2].equals(keys.key().id().toString())
                    ? new Founding(Digest.parse(words[0]), Digest.parse(words[1]))
                    : null;
        } catch (final IllegalArgumentException e) {
            throw damaged(NETWORK);
        }
    }

    /** Returns the public network of which this node is a guest, or null. */
    Invitation entry() throws IOException {
        final byte[] line = read(ENTRY);
        return line == null ? null : Invitation.parse(new String(line, StandardCharsets.US_ASCII));
    }

    /** Returns the name of the node that has made a join line. The user can have chosen it. */
    String entryName(final Invitation entry) throws IOException {
        final TrustedNode known = keys.trusted().find(entry.node());
        return known == null ? entry.node().name() : known.name();
    }

    void entry(final Invitation entry) throws IOException {
        replace(ENTRY, lineOf(entry));
    }

    /** Records the line with which the node has joined its network, or null if it has founded the network. */
    void joinedWith(final Invitation invitation) throws IOException {
        replace(JOINED, invitation == null ? new byte[0] : lineOf(invitation));
    }

    /** Records another line of the same network. The earlier ones stay, because the options of a service can contain them. */
    void joinedAgainWith(final Invitation invitation) throws IOException {
        replace(JOINED, (joinedLines() + invitation.line() + "\n").getBytes(StandardCharsets.US_ASCII));
    }

    boolean hasJoinedWith(final Invitation invitation) throws IOException {
        return joinedLines().lines().anyMatch(invitation.line()::equals);
    }

    private String joinedLines() throws IOException {
        final byte[] file = read(JOINED);
        return file == null ? "" : new String(file, StandardCharsets.US_ASCII);
    }

    /** Records that this node is no guest. */
    void forgetEntry() throws IOException {
        Files.deleteIfExists(path.resolve(ENTRY));
    }

    /** Returns whether a node of another network has used its ledger here. */
    boolean hasLedgerOfAnother(final Founding founding) throws IOException {
        final byte[] file = read(NETWORK);
        return file != null
                && Files.exists(ledger())
                && !new String(file, StandardCharsets.US_ASCII)
                        .startsWith(founding.founder() + " " + founding.nonce() + " ");
    }

    /** Ends the join lines that this node has printed. */
    void forgetInvitations() throws IOException {
        replace(INVITATIONS, new byte[0]); // so invitationKey() makes a new key
    }

    private static byte[] lineOf(final Invitation invitation) {
        return (invitation.line() + "\n").getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns whether a node with another key has joined a network here. */
    boolean hasOldNetwork() throws IOException {
        return read(NETWORK) != null && founding() == null;
    }

    void founding(final Founding founding) throws IOException {
        final String line =
                founding.founder() + " " + founding.nonce() + " " + keys.key().id() + "\n";
        replace(NETWORK, line.getBytes(StandardCharsets.US_ASCII));
    }

    /**
     * Returns the address of the node, for commands.
     *
     * @return {@code HOST:PORT}.
     * @throws IOException if no node has run here, or the address cannot be read.
     */
    public String address() throws IOException {
        final String address = lastAddress();
        if (address == null) {
            throw new IOException(path + ": no node has run here. Start one: venation node start");
        }
        return address;
    }

    /**
     * Returns whether the node that runs here, or has run last, has an address.
     *
     * @param hostPort {@code HOST:PORT}.
     * @throws IOException if the directory cannot be read.
     */
    public boolean hasAddress(final String hostPort) throws IOException {
        return hostPort.equals(lastAddress());
    }

    /** Returns the address of the node that runs here or has run last, or null if there was none. */
    String lastAddress() throws IOException {
        final byte[] address = read(ADDRESS);
        return address == null ? null : new String(address, StandardCharsets.US_ASCII).strip();
    }

    /**
     * Records the address of the node.
     *
     * @param address {@code HOST:PORT} at which other nodes reach it.
     * @throws IOException if the directory cannot be written.
     */
    public void address(final String address) throws IOException {
        prepare();
        replace(ADDRESS, (address + "\n").getBytes(StandardCharsets.US_ASCII));
    }

    /**
     * Makes an invitation to the network of this node.
     *
     * @param endMs time since 1970 until which it is valid. It expires up to an hour later.
     * @return the invitation, which contains a secret.
     * @throws IOException if no node has run here, or the directory cannot be written.
     */
    public Invitation invite(final long endMs) throws IOException {
        return new Invitation(address(), keys.key().id(), Invitation.secret(invitationKey(), endMs));
    }

    /** Returns the key of the invitations. Makes it on first use. */
    byte[] invitationKey() throws IOException {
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
    Path stateFile(final String protocol) {
        return path.resolve(protocol + suffix);
    }

    /** Returns the two copies of the record of the states that this node has signed, see {@link MemberFiles}. */
    List<Path> signedCopies() {
        return List.of(path.resolve("keys/signed" + suffix), path.resolve("signed" + suffix));
    }

    /** Returns the last epoch of the ledger in which this node was a member, or null. */
    Epoch joinedEpoch() throws IOException {
        final byte[] file = read(JOINED_EPOCH + suffix);
        try {
            return file == null ? null : Epoch.parse(file);
        } catch (final IllegalArgumentException e) {
            throw damaged(JOINED_EPOCH + suffix);
        }
    }

    /** Records that this node is a member of an epoch, before it becomes one. */
    void joinedEpoch(final Epoch epoch) throws IOException {
        replace(JOINED_EPOCH + suffix, epoch.toBytes());
    }

    /** Returns whether this node has voted in a ledger with its present key. */
    boolean hasVoted(final Digest ledger) throws IOException {
        return Arrays.equals(read(VOTED + suffix), voter(ledger));
    }

    /** Records that this node votes. The record is beside the key, so that it survives if a user deletes the other files. */
    void voted(final Digest ledger) throws IOException {
        replace(VOTED + suffix, voter(ledger));
    }

    private byte[] voter(final Digest ledger) throws IOException {
        return (ledger + " " + keys.key().id() + "\n").getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns the durable state of the overlay, or null if there is none. */
    Message overlayState() throws IOException {
        final byte[] encoded = state(VenationNode.OVERLAY);
        try {
            return encoded == null ? null : new OverlayCodec().decode(new UnsafeBuffer(encoded), 0, encoded.length);
        } catch (final IllegalArgumentException e) {
            throw new IOException(
                    path + ": another version of Venation has written it. Start the node with that version", e);
        }
    }

    /** Replaces the state of the overlay while the node is not running. */
    void overlayState(final Message state) throws IOException {
        state(VenationNode.OVERLAY, ProtocolHost.encode(new OverlayCodec(), state));
    }

    /** Returns the encoded state of a protocol, or null if there is none. */
    byte[] state(final String protocol) throws IOException {
        final List<byte[]> all = states(protocol);
        return all.isEmpty() ? null : all.getFirst();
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
                if (all.isEmpty() || length > 0 && end < file.length && !isEmpty(file, offset + Integer.BYTES)) {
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

    void state(final String protocol, final byte[] state) throws IOException {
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
