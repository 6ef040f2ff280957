package io.venation.node.internal;

import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.receipt.Digest;
import java.util.function.Consumer;

/** Signs statements with the key of this node, and verifies those of others. The callbacks run on the protocol's thread. */
public interface Signer {
    /**
     * Signs a statement.
     *
     * @param statement to sign.
     * @param onSigned  receives the signature.
     */
    void sign(Statement statement, Consumer<Signature> onSigned);

    /**
     * Verifies a signature.
     *
     * @param node       that is said to have signed.
     * @param statement  that it is said to have signed.
     * @param signature  from anywhere.
     * @param onVerified receives true if the node has signed the statement.
     */
    void verify(Digest node, Statement statement, Signature signature, Consumer<Boolean> onVerified);
}
