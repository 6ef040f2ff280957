package io.venation.host;

import io.venation.host.internal.runtime.NodeFiles;
import io.venation.security.KeyDirectory;
import io.venation.security.TrustedNode;
import io.venation.tuning.internal.UserDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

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
 *   overlay, epochs, consensus, shards   states of protocols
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
    private final NodeFiles files;

    /**
     * Describes a directory, which need not exist.
     *
     * @param path of the directory.
     * @param keys the directory at {@link #keysIn}.
     */
    public NodeDirectory(final Path path, final KeyDirectory keys) {
        files = new NodeFiles(path, keys);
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

    /**
     * Returns the place of the keys.
     *
     * @param path of the directory of a node.
     * @return path for a {@link KeyDirectory}.
     */
    public static Path keysIn(final Path path) {
        return NodeFiles.keysIn(path);
    }

    /**
     * Returns whether a directory contains the frames that a node stores for its network. None of them has a root there.
     *
     * @param store directory of a store.
     */
    public static boolean isOfNetwork(final Path store) {
        return NodeFiles.isOfNetwork(store);
    }

    /** Returns the path of the directory. */
    public Path path() {
        return files.path();
    }

    /** Returns the key of the node, and the nodes that it trusts. */
    public KeyDirectory keys() {
        return files.keys();
    }

    /**
     * Returns the address of the node, for commands.
     *
     * @return {@code HOST:PORT}.
     * @throws IOException if no node has run here, or the address cannot be read.
     */
    public String address() throws IOException {
        return files.address();
    }

    /**
     * Records the address of the node.
     *
     * @param address {@code HOST:PORT} at which other nodes reach it.
     * @throws IOException if the directory cannot be written.
     */
    public void address(final String address) throws IOException {
        files.address(address);
    }

    /**
     * Makes an invitation to the network of this node.
     *
     * @param endMs time since 1970 until which it is valid. It expires up to an hour later.
     * @return the invitation, which contains a secret.
     * @throws IOException if no node has run here, or the directory cannot be written.
     */
    public Invitation invite(final long endMs) throws IOException {
        return files.invite(endMs);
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
     * Lets this process connect to the node whose key it uses. A running node must not share these {@link #keys}, because
     * this call replaces the members that they trust.
     *
     * @return the name of that node.
     * @throws IOException if the key cannot be read.
     */
    public String trustSelf() throws IOException {
        final TrustedNode self = TrustedNode.unnamed(keys().key().id(), List.of(), "");
        keys().trustMembers(() -> List.of(self));
        return self.name();
    }

    /**
     * Returns whether the node that runs here, or has run last, has an address.
     *
     * @param hostPort {@code HOST:PORT}.
     * @throws IOException if the directory cannot be read.
     */
    public boolean hasAddress(final String hostPort) throws IOException {
        return hostPort.equals(files.lastAddress());
    }

    NodeFiles files() {
        return files;
    }
}
