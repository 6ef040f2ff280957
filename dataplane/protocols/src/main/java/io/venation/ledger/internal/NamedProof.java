package io.venation.ledger.internal;

import io.venation.internal.codec.ledger.NamedProofDecoder;
import io.venation.internal.codec.ledger.NamedProofEncoder;
import java.util.Arrays;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Proves the value of a key in a named ledger to anyone who knows the id of the network.
 *
 * @param definition proves the {@link LedgerDefinition} in the main ledger.
 * @param value      proves the value in the named ledger.
 */
public record NamedProof(MapProof definition, MapProof value) {
    private static final String MAGIC = "PN";
    private static final int VERSION = 1;

    /**
     * Checks that the two proofs belong together.
     *
     * @throws IllegalArgumentException if they do not. The message is one line for the user.
     */
    public NamedProof {
        if (!LedgerDefinition.parse(definition.key(), definition.value())
                .id()
                .equals(value.state().certificate().statement().network())) {
            throw new IllegalArgumentException("the value belongs to another ledger");
        }
    }

    /** Returns whether a file with these first two bytes is such a proof. */
    public static boolean isProof(final byte... firstBytes) {
        return firstBytes[0] == MAGIC.charAt(0) && firstBytes[1] == MAGIC.charAt(1);
    }

    /** Returns the name of the ledger. */
    public String name() {
        return LedgerDefinition.parse(definition.key(), definition.value()).name();
    }

    /** Returns the contents of a file with the proof. */
    public byte[] toBytes() {
        final byte[] first = definition.toBytes();
        final byte[] second = value.toBytes();
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final NamedProofEncoder encoder = new NamedProofEncoder()
                .wrap(buffer, 0)
                .putMagic((byte) MAGIC.charAt(0), (byte) MAGIC.charAt(1))
                .version(VERSION)
                .putDefinition(first, 0, first.length)
                .putValue(second, 0, second.length);
        return Arrays.copyOf(buffer.byteArray(), encoder.limit());
    }

    /**
     * Checks a proof.
     *
     * @param bytes from anywhere.
     * @return what it proves.
     * @throws IllegalArgumentException if it proves nothing. The message is one line for the user.
     */
    public static NamedProof check(final byte... bytes) {
        try {
            final NamedProofDecoder decoder = new NamedProofDecoder()
                    .wrap(new UnsafeBuffer(bytes), 0, NamedProofDecoder.BLOCK_LENGTH, NamedProofDecoder.SCHEMA_VERSION);
            if (decoder.version() != VERSION) {
                throw new IllegalArgumentException("the proof has an unknown version");
            }
            final byte[] first = new byte[Math.clamp(decoder.definitionLength(), 0, bytes.length)];
            decoder.getDefinition(first, 0, first.length);
            final byte[] second = new byte[Math.clamp(decoder.valueLength(), 0, bytes.length)];
            decoder.getValue(second, 0, second.length);
            final NamedProof proof = new NamedProof(MapProof.check(first), MapProof.check(second));
            if (!Arrays.equals(proof.toBytes(), bytes)) {
                throw new IllegalArgumentException("the proof is damaged");
            }
            return proof;
        } catch (final IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("the proof is cut off or damaged", e);
        }
    }
}
