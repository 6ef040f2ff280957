package io.venation.node.internal;

import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.receipt.Digest;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.sbe.DecoderFlyweight;
import org.agrona.sbe.EncoderFlyweight;

/** Reads and writes the types of {@code node-types.xml} in the messages of any schema. Any thread. */
public final class NodeTypes {
    private static final int DIGEST_LENGTH = 32;

    private NodeTypes() {}

    /**
     * Reads a digest.
     *
     * @param words a field of the type {@code Words}.
     * @return the digest.
     */
    public static Digest digest(final DecoderFlyweight words) {
        return digest(words.buffer(), words.offset());
    }

    private static Digest digest(final DirectBuffer buffer, final int offset) {
        return new Digest(
                buffer.getLong(offset, ByteOrder.LITTLE_ENDIAN),
                buffer.getLong(offset + 8, ByteOrder.LITTLE_ENDIAN),
                buffer.getLong(offset + 16, ByteOrder.LITTLE_ENDIAN),
                buffer.getLong(offset + 24, ByteOrder.LITTLE_ENDIAN));
    }

    /**
     * Reads a signature.
     *
     * @param words a field of the type {@code SignatureWords}.
     * @return the signature.
     */
    public static Signature signature(final DecoderFlyweight words) {
        final DirectBuffer buffer = words.buffer();
        final int offset = words.offset();
        return new Signature(
                digest(buffer, offset),
                digest(buffer, offset + DIGEST_LENGTH),
                digest(buffer, offset + 2 * DIGEST_LENGTH));
    }

    /**
     * Reads a signature as the vote of the node whose public key it contains.
     *
     * @param words a field of the type {@code SignatureWords}.
     * @return the vote.
     */
    public static Certificate.Vote vote(final DecoderFlyweight words) {
        final Signature signature = signature(words);
        return new Certificate.Vote(signature.node(), signature);
    }

    /**
     * Writes a digest.
     *
     * @param words  a field of the type {@code Words}.
     * @param digest to write.
     */
    public static void put(final EncoderFlyweight words, final Digest digest) {
        put(words.buffer(), words.offset(), digest);
    }

    private static void put(final MutableDirectBuffer buffer, final int offset, final Digest digest) {
        buffer.putLong(offset, digest.word0(), ByteOrder.LITTLE_ENDIAN);
        buffer.putLong(offset + 8, digest.word1(), ByteOrder.LITTLE_ENDIAN);
        buffer.putLong(offset + 16, digest.word2(), ByteOrder.LITTLE_ENDIAN);
        buffer.putLong(offset + 24, digest.word3(), ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * Writes a signature.
     *
     * @param words     a field of the type {@code SignatureWords}.
     * @param signature to write.
     */
    public static void put(final EncoderFlyweight words, final Signature signature) {
        final MutableDirectBuffer buffer = words.buffer();
        final int offset = words.offset();
        put(buffer, offset, signature.publicKey());
        put(buffer, offset + DIGEST_LENGTH, signature.first());
        put(buffer, offset + 2 * DIGEST_LENGTH, signature.second());
    }

    /**
     * Reads a group. Checks its length first, because each entry takes memory.
     *
     * @param group decoder of the group.
     * @param count entries that it has, as the sender says.
     * @param limit most entries.
     * @param entry reads one of them.
     * @param <G>   type of the decoder.
     * @param <T>   type of the entries.
     * @return the entries.
     * @throws IllegalArgumentException if there are too many.
     */
    public static <G extends Iterator<G>, T> List<T> list(
            final G group, final int count, final int limit, final Function<G, T> entry) {
        if (count > limit) {
            throw new IllegalArgumentException("count=" + count + ": must be at most " + limit);
        }
        final List<T> list = new ArrayList<>(count);
        while (group.hasNext()) {
            list.add(entry.apply(group.next()));
        }
        return list;
    }
}
