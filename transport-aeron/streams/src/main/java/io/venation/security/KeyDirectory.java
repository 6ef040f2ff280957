package io.venation.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.internal.FileChannels;
import io.venation.internal.PrivateFiles;
import io.venation.internal.SystemLock;
import io.venation.tuning.internal.UserDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/**
 * The directory with the key of this node and the list of nodes that it trusts. No other user may read the key, or replace a file.
 * The files can be symbolic links, which no change replaces. They are checked whenever their contents are new to this object, so a
 * change of a mode alone ends no connection.
 *
 * <pre>
 *   key.p12   the key and its certificates (PKCS#12), mode 0600
 *   trusted   a line for each node: name, node id, permissions, address
 *   refused   a line for each removed node: its id
 *   lock      locked by the system while a process changes one of the other files
 * </pre>
 *
 * <p>A change writes a new file, forces it to disk and renames it. So a full disk, a killed process or a loss of power
 * leaves the old file or the new one. Any thread.
 */
public final class KeyDirectory {
    static final String KEY = "key.p12";
    /** Name of the file with the trusted nodes. */
    public static final String TRUSTED = "trusted";

    private static final String REFUSED = "refused";
    private static final String LOCK = PrivateFiles.LOCK;

    /** The file {@link #TRUSTED} as it was last read. Each listener and each client reads it once a second. */
    private record Listed(ByteBuffer text, TrustedNodes nodes) {}

    /** A list as it was last read, and whether the denial of a later read was logged. */
    private record Contents(List<Object> version, ByteBuffer bytes, AtomicBoolean isDenied) {
        Contents(final List<Object> version, final ByteBuffer bytes) {
            this(version, bytes, new AtomicBoolean());
        }
    }

    private final Path path;
    private final Map<String, Contents> lastContents = new ConcurrentHashMap<>();
    private final AtomicReference<String> loggedFault = new AtomicReference<>("");
    private volatile Listed lastListed;
    /** The nodes of the file that were last in effect. */
    private volatile TrustedNodes lastGranted = TrustedNodes.parse("");
    /** Returns the nodes that are trusted without a line in the file. */
    private volatile Supplier<List<TrustedNode>> members = List::of;

    private char[] password;
    private volatile NodeKey key;
    private List<Object> keyVersion;
    /** The version that {@link #password} does not open. Another attempt to decrypt it would take long, and fail too. */
    private List<Object> lockedVersion;

    /**
     * Describes a directory whose key has no password. The directory need not exist.
     *
     * @param path of the directory.
     */
    public KeyDirectory(final Path path) {
        this(path, new char[0]);
    }

    /**
     * Describes a directory, which need not exist.
     *
     * @param path     of the directory.
     * @param password of the key; empty for none.
     */
    public KeyDirectory(final Path path, final char[] password) {
        this.path = path;
        this.password = password.clone();
    }

    /**
     * Returns the directory that commands use by default.
     *
     * @return {@code venation/keys} in {@code $XDG_CONFIG_HOME}, or in {@code $HOME/.config} if that is not set.
     *     A key that exists only below {@code user.home} is used there.
     */
    public static Path defaultPath() {
        return UserDirectory.CONFIG.find("venation/keys", KEY);
    }

    /** Returns the path of the directory. */
    public Path path() {
        return path;
    }

    /**
     * Returns the option that selects this directory in commands.
     *
     * @return {@code --keys} with the path, after a space; empty for the default directory.
     */
    public String option() {
        return path.equals(defaultPath()) ? "" : " --keys " + path;
    }

    /**
     * Returns the key of this node. The first call makes the directory and the key if they are missing. Later calls
     * return the new key if another process has replaced it, and the same key if they cannot read the file.
     *
     * @return the key.
     * @throws WrongPasswordException if the password is wrong.
     * @throws IOException            if the key cannot be read or written, or if other users can access it.
     */
    public synchronized NodeKey key() throws IOException {
        if (key != null) {
            return currentKey();
        }
        if (!exists(KEY)) {
            locked(() -> exists(KEY) ? null : write(NodeKey.generate())); // another process may have just made it
        }
        return read();
    }

    /** Returns the key as {@link #key} does. The caller has called that method before. */
    public synchronized NodeKey currentKey() {
        try {
            return read();
        } catch (final IOException e) {
            return key;
        }
    }

    /** Returns a value that changes with the contents of a file, but not with its mode. */
    private static List<Object> version(final Path file) throws IOException {
        final BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        return List.of(attributes.fileKey(), attributes.lastModifiedTime(), attributes.size());
    }

    /** Returns the contents of a list; none if it is missing. If only a mode denies the access, returns the last contents. */
    private ByteBuffer contents(final String name) throws IOException {
        final Path file = path.resolve(name);
        final Contents last = lastContents.get(name);
        List<Object> version = last == null ? null : last.version;
        try {
            version = exists(name) ? version(file) : List.of();
            final ByteBuffer bytes = ByteBuffer.wrap(version.isEmpty() ? new byte[0] : Files.readAllBytes(file));
            lastContents.put(name, new Contents(version, bytes));
            return bytes;
        } catch (final AccessDeniedException e) {
            if (last == null || !last.version.equals(version)) {
                throw e;
            }
            if (!last.isDenied.getAndSet(true)) {
                LoggerFactory.getLogger(KeyDirectory.class)
                        .warn("{}: Permission denied. Its last contents apply until its owner can read it again", file);
            }
            return last.bytes;
        } catch (final FileSystemException e) {
            throw e;
        } catch (final IOException e) {
            throw new FileSystemException(file.toString(), null, e.getMessage());
        }
    }

    private NodeKey read() throws IOException {
        final Path file = path.resolve(KEY);
        final List<Object> version = version(file);
        if (!version.equals(keyVersion)) {
            if (version.equals(lockedVersion)) {
                throw new WrongPasswordException(null);
            }
            KeyPrivacy.requireForReading(path);
            try {
                key = NodeKey.read(Files.readAllBytes(file), password);
            } catch (final WrongPasswordException e) {
                lockedVersion = version;
                throw e;
            } catch (final FileSystemException e) {
                throw e;
            } catch (final IOException e) {
                throw new IOException(
                        file + ": is damaged" + (e.getMessage() == null ? "" : " (" + e.getMessage() + ")")
                                + ". Restore it from a copy",
                        e);
            }
            keyVersion = version;
        }
        return key;
    }

    /**
     * Replaces the key. The old key signs the new one, so nodes that trust the old key accept the new one and record it.
     *
     * @return the new key.
     * @throws IOException as for {@link #key}.
     */
    public synchronized NodeKey rotate() throws IOException {
        key(); // makes it on first use
        return locked(() -> write(read().successor()));
    }

    /**
     * Encrypts the key with another password. Running processes keep the key in memory.
     *
     * @param newPassword empty for none.
     * @throws IOException as for {@link #key}.
     */
    public synchronized void changePassword(final char[] newPassword) throws IOException {
        key();
        locked(() -> {
            write(KEY, read().write(newPassword));
            password = newPassword.clone();
            return null;
        });
    }

    /**
     * Trusts the nodes of a network too. The file does not change, and a node in the file keeps its name and permissions.
     *
     * @param nodes returns the current nodes. Any thread can call it.
     */
    public void trustMembers(final Supplier<List<TrustedNode>> nodes) {
        members = nodes;
    }

    /**
     * Returns the trusted nodes. If the list has changed and is refused, only the nodes with unchanged lines remain.
     *
     * @return the nodes of the file, then those of {@link #trustMembers} that were not {@link #remove removed}.
     * @throws IOException if the list cannot be read, or if other users can access the directory, and no node remains.
     */
    public TrustedNodes trusted() throws IOException {
        final TrustedNodes nodes = granted(); // first, because remove() changes that file last
        final Set<NodeId> refused = refused();
        final NodeKey own = key;
        if (own != null) {
            refused.remove(own.id()); // commands reach their own node with this key
        }
        return nodes.and(members.get(), refused);
    }

    /** Returns the nodes of the file that are in effect. A refused file adds none, and keeps none whose line is gone. */
    private TrustedNodes granted() throws IOException {
        final TrustedNodes last = lastGranted;
        try {
            final TrustedNodes nodes = listed();
            lastGranted = nodes;
            return nodes;
        } catch (final IOException e) {
            final TrustedNodes nodes = last.retain(contents(TRUSTED).array(), e.getMessage());
            lastGranted = nodes;
            if (nodes.nodes().isEmpty()) {
                throw e;
            }
            if (!nodes.faults().equals(last.faults())) {
                LoggerFactory.getLogger(KeyDirectory.class)
                        .warn("only the nodes with unchanged lines are trusted: {}", e.getMessage());
            }
            return nodes;
        }
    }

    /** Returns the nodes that were removed. */
    private Set<NodeId> refused() throws IOException {
        final Set<NodeId> ids = new LinkedHashSet<>();
        for (final String line :
                new String(contents(REFUSED).array(), UTF_8).lines().toList()) {
            try {
                if (!line.isBlank()) {
                    ids.add(NodeId.parse(line.strip()));
                }
            } catch (final IllegalArgumentException e) { // nobody is trusted then, because the line can mean any node
                throw new IOException(
                        path.resolve(REFUSED) + ": " + e.getMessage()
                                + ". Correct the line, or restore the file from a copy",
                        e);
            }
        }
        return ids;
    }

    /**
     * Removes a node from the list, and records a refusal. Otherwise a member of a network would still be trusted, or could join
     * again. The refusal has no effect while the list contains the node again.
     *
     * @param node name in the list, or the id of any node.
     * @return whether the list contained the node.
     * @throws IllegalArgumentException if the text is neither a listed name nor an id.
     * @throws IOException              if the files cannot be read or written.
     */
    public boolean remove(final String node) throws IOException {
        return locked(() -> {
            final TrustedNodes nodes = listed();
            final TrustedNode named = nodes.find(node);
            final NodeId id = named == null ? parseId(node) : named.id();
            final Set<NodeId> ids = refused();
            ids.add(id);
            write(
                    REFUSED,
                    ids.stream()
                            .map(each -> each + "\n")
                            .collect(Collectors.joining())
                            .getBytes(UTF_8));
            final TrustedNode line = nodes.find(id);
            if (line != null) {
                write(TRUSTED, nodes.without(line.name()).text().getBytes(UTF_8));
            }
            return line != null;
        });
    }

    private static NodeId parseId(final String text) {
        try {
            return NodeId.parse(text);
        } catch (final IllegalArgumentException e) {
            throw TrustedNodes.unknown(text);
        }
    }

    /** Returns the nodes in the file. */
    private TrustedNodes listed() throws IOException {
        final ByteBuffer text = contents(TRUSTED);
        Listed last = lastListed;
        if (last == null || !last.text.equals(text)) {
            if (text.hasRemaining()) {
                KeyPrivacy.requireForReading(path);
            }
            last = new Listed(
                    text, TrustedNodes.parse(text.array(), path.resolve(TRUSTED).toString()));
            lastListed = last;
        }
        return last.nodes;
    }

    /**
     * Returns why a node may not make a request, by the current list.
     *
     * @param name   of the node.
     * @param kind   of the request.
     * @param object as in {@link Permission}.
     * @return one line for the user of this node, or null if the node may make the request.
     */
    public String refusal(final String name, final Permission.Kind kind, final String object) {
        final TrustedNodes trusted = trustedOrNone();
        final TrustedNode node = trusted.find(name);
        return node == null ? trusted.removal(name) : refusal(node, kind, object);
    }

    /**
     * Returns why a node may not continue a request that was allowed. If the list lacks the node, its connection ends instead.
     *
     * @param name   of the node.
     * @param kind   of the request.
     * @param object as in {@link Permission}.
     * @return one line for the user of this node, or null if the node has the permission or is not listed.
     */
    public String withdrawal(final String name, final Permission.Kind kind, final String object) {
        final TrustedNode node = trustedOrNone().find(name);
        return node == null ? null : refusal(node, kind, object);
    }

    /**
     * Returns why a node of a network may not make a request, by the current list.
     *
     * @param id   of the node, which can be a stranger.
     * @param kind of the request, which has no object.
     * @return one line for the user of this node, or null if the node may make the request.
     */
    public String refusal(final NodeId id, final Permission.Kind kind) {
        final TrustedNode known = trustedOrNone().find(id);
        return refusal(known == null ? TrustedNode.unnamed(id, List.of(), "") : known, kind, "");
    }

    private String refusal(final TrustedNode node, final Permission.Kind kind, final String object) {
        return node.allows(kind, object) ? null : node.refusal(kind, object) + option();
    }

    /** Returns the list for a check of open connections. If the file cannot be read, logs that once, and returns no nodes. */
    public TrustedNodes trustedOrNone() {
        try {
            final TrustedNodes nodes = trusted();
            loggedFault.set("");
            return nodes;
        } catch (final IOException e) {
            final String fault = e.getMessage()
                    + switch (e) { // the message of these is only the path
                        case AccessDeniedException _ -> ": Permission denied";
                        case NoSuchFileException _ -> ": No such file or directory";
                        default -> "";
                    };
            if (!loggedFault.getAndSet(fault).equals(fault)) {
                LoggerFactory.getLogger(KeyDirectory.class).warn("no node is trusted: {}", fault);
            }
            return TrustedNodes.unreadable(fault);
        }
    }

    /**
     * Changes the list of trusted nodes. Changes by several processes take place one after the other.
     *
     * @param change receives the current list and returns the new one.
     * @return the new list.
     * @throws IOException if the list cannot be read or written.
     */
    public TrustedNodes changeTrusted(final UnaryOperator<TrustedNodes> change) throws IOException {
        return locked(() -> {
            final TrustedNodes changed = change.apply(listed().and(List.of(), refused()));
            write(TRUSTED, changed.text().getBytes(UTF_8));
            return changed;
        });
    }

    /**
     * Trusts a node, or replaces its permissions and its address.
     *
     * @param name        of the node in this directory.
     * @param id          of its key.
     * @param address     {@code HOST:PORT} at which it listens; empty if unknown.
     * @param permissions printed forms, see {@link Permission}.
     * @throws IllegalArgumentException if an argument is invalid, another node has this name, or this node has another name.
     * @throws IOException              if the list cannot be read or written.
     */
    public void trust(final String name, final NodeId id, final String address, final String... permissions)
            throws IOException {
        final TrustedNode node = new TrustedNode(
                name, id, Arrays.stream(permissions).map(Permission::parse).toList(), address);
        changeTrusted(nodes -> nodes.with(node));
    }

    /** A change of one file. */
    private interface Change<T> {
        T run() throws IOException;
    }

    private <T> T locked(final Change<T> change) throws IOException {
        if (!Files.exists(path.resolve(KEY))) {
            PrivateFiles.createDirectories(path);
        }
        KeyPrivacy.requireForWriting(path);
        synchronized (KeyDirectory.class) { // the system's lock excludes other processes, but not other threads
            try (FileChannel channel = FileChannel.open(
                            path.resolve(LOCK),
                            Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                            PrivateFiles.FILE);
                    SystemLock _ = SystemLock.take(channel)) {
                PrivateFiles.keepOwner(path.resolve(LOCK), path);
                return change.run();
            }
        }
    }

    private NodeKey write(final NodeKey newKey) throws IOException {
        write(KEY, newKey.write(password));
        return newKey;
    }

    private void write(final String name, final byte[] contents) throws IOException {
        final Path file = path.resolve(name);
        if (Files.isSymbolicLink(file)) {
            throw new IOException(
                    file + ": is a symbolic link, which a change would replace. Copy the file into the directory");
        }
        final Path temporary = path.resolve(name + ".new");
        Files.deleteIfExists(temporary); // a killed process may have left it
        try (FileChannel channel = FileChannel.open(
                temporary, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), PrivateFiles.FILE)) {
            PrivateFiles.keepOwner(temporary, path);
            FileChannels.write(channel, ByteBuffer.wrap(contents), 0);
            channel.force(false);
        } catch (final IOException e) {
            Files.deleteIfExists(temporary);
            throw e instanceof FileSystemException ? e : new FileSystemException(file.toString(), null, e.getMessage());
        }
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        FileChannels.forceDirectory(path);
    }

    /** Returns whether the directory has a file. A symbolic link counts, even if its file is missing at the moment. */
    private boolean exists(final String name) throws IOException {
        try {
            Files.readAttributes(path.resolve(name), BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return true;
        } catch (final NoSuchFileException e) {
            return false;
        }
    }

    /** Returns the path, not the password. */
    @Override
    public String toString() {
        return path.toString();
    }
}
