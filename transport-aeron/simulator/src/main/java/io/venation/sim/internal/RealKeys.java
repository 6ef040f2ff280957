package io.venation.sim.internal;

import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.receipt.Digest;
import java.util.HashMap;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** Signs with Ed25519 like real nodes. The seed of the world determines the keys. */
final class RealKeys implements Keys {
    private static final int HALF_LENGTH = 32;

    private record Key(byte[] secretKey, byte[] publicKey) {}

    private record Check(Digest node, Statement statement, Signature signature) {}

    private final RandomGenerator random;
    /** By node. */
    private final Map<Digest, Key> keys = new HashMap<>();
    /** Many nodes check the same signature. */
    private final Map<Check, Boolean> checks = new HashMap<>();

    RealKeys(final RandomGenerator random) {
        this.random = random;
    }

    @Override
    public Digest newId() {
        final byte[] secretKey = new byte[Ed25519.SECRET_KEY_SIZE];
        random.nextBytes(secretKey);
        final byte[] publicKey = new byte[Ed25519.PUBLIC_KEY_SIZE];
        Ed25519.generatePublicKey(secretKey, 0, publicKey, 0);
        final Digest id = Digest.of(publicKey);
        keys.put(id, new Key(secretKey, publicKey));
        return id;
    }

    @Override
    public Signature sign(final Digest node, final Statement statement) {
        final Key key = keys.get(node);
        final byte[] signed = statement.toBytes();
        final byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
        Ed25519.sign(key.secretKey, 0, key.publicKey, 0, signed, 0, signed.length, signature, 0);
        return new Signature(
                Digest.read(key.publicKey, 0), Digest.read(signature, 0), Digest.read(signature, HALF_LENGTH));
    }

    @Override
    public boolean isSigned(final Digest node, final Statement statement, final Signature signature) {
        return checks.computeIfAbsent(new Check(node, statement, signature), check -> signature.isOf(node, statement));
    }
}
