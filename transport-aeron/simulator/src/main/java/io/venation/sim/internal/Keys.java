package io.venation.sim.internal;

import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.receipt.Digest;

/** Contains the keys of all nodes in a world. */
interface Keys {
    /** Makes a key, and returns the id of its node. */
    Digest newId();

    /** Signs a statement with the key of a node. */
    Signature sign(Digest node, Statement statement);

    /** Returns whether a node has signed a statement. */
    boolean isSigned(Digest node, Statement statement, Signature signature);
}
