package io.venation.host.internal.runtime;

import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.Signer;
import io.venation.receipt.Digest;
import io.venation.security.NodeKey;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Signs with the key of a node, and checks the signatures of others.
 *
 * @param key     of the node.
 * @param thread  receives the results.
 * @param workers do the work. They must not run it before {@code sign} or {@code verify} returns. If they run it on {@code thread}, the
 *                signer reports the result at once. So the leader counts a vote before it checks the next one.
 */
public record KeySigner(NodeKey key, NodeThread thread, Executor workers) implements Signer {
    private static final int HALF_LENGTH = 32;

    /** Creates a signer that uses virtual threads, because a signature takes longer than any other action. */
    public KeySigner(final NodeKey key, final NodeThread thread) {
        this(key, thread, Thread::startVirtualThread);
    }

    @Override
    public void sign(final Statement statement, final Consumer<Signature> onSigned) {
        workers.execute(() -> {
            final Signature signature = sign(key, statement);
            thread.runAtOnce(() -> onSigned.accept(signature));
        });
    }

    /** Signs a statement on this thread. */
    public static Signature sign(final NodeKey key, final Statement statement) {
        final byte[] bytes = key.sign(statement.toBytes());
        return new Signature(Digest.read(key.publicKey(), 0), Digest.read(bytes, 0), Digest.read(bytes, HALF_LENGTH));
    }

    @Override
    public void verify(
            final Digest node,
            final Statement statement,
            final Signature signature,
            final Consumer<Boolean> onVerified) {
        workers.execute(() -> {
            final boolean isValid = signature.isOf(node, statement);
            thread.runAtOnce(() -> onVerified.accept(isValid));
        });
    }
}
