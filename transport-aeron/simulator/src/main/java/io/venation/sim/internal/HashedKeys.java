package io.venation.sim.internal;

import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.receipt.Digest;
import java.util.HashMap;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Signs with a keyed hash, because real signatures would take most of the time. The nodes do not know the secret. */
final class HashedKeys implements Keys {
    private final long secret;
    private final RandomGenerator random;
    /** By node. As for real nodes, the id is the hash of the key. */
    private final Map<Digest, Digest> publicKeys = new HashMap<>();

    /**
     * Creates an object without keys.
     *
     * @param secret key of the hash.
     * @param random determines the ids.
     */
    HashedKeys(final long secret, final RandomGenerator random) {
        this.secret = secret;
        this.random = random;
    }

    @Override
    public Digest newId() {
        final Digest publicKey = new Digest(random.nextLong(), random.nextLong(), random.nextLong(), random.nextLong());
        final Digest id = new Signature(publicKey, publicKey, publicKey).node();
        publicKeys.put(id, publicKey);
        return id;
    }

    @Override
    public Signature sign(final Digest node, final Statement statement) {
        long hash = mix(
                secret ^ node.word0(), statement.epoch() * 31 + statement.kind().ordinal());
        hash = mix(hash, statement.network().word0());
        hash = mix(mix(hash, statement.slot().word0()), statement.slot().word3());
        hash = mix(mix(hash, statement.value().word0()), statement.value().word3());
        return new Signature(
                publicKeys.getOrDefault(node, node), new Digest(hash, 0, 0, 0), new Digest(mix(hash, 1), 0, 0, 0));
    }

    @Override
    public boolean isSigned(final Digest node, final Statement statement, final Signature signature) {
        return sign(node, statement).equals(signature);
    }

    static long mix(final long hash, final long value) {
        final long mixed = (hash ^ value) * 0x9E3779B97F4A7C15L;
        return mixed ^ mixed >>> 32;
    }
}
