package io.venation.ledger.internal;

import io.venation.frame.LatticeFrame;
import io.venation.internal.codec.ledger.MapProofDecoder;
import io.venation.internal.codec.ledger.MapProofEncoder;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.StateProof;
import io.venation.receipt.Digest;
import io.venation.tree.TreeDamageException;
import io.venation.tree.internal.TreeNodeLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Proves the value of a key in the {@link OrderedMap} of a ledger, or that the map does not contain the key. Anyone can check it
 * offline: it contains the frames from the root of a certified state to the key. So it also shows the other entries of these
 * frames. Check {@link #otherKeys} before you pass it on.
 *
 * @param state  that is certified.
 * @param key    to look up.
 * @param value  of the key; null if the map does not contain it.
 * @param frames without the zeroes at their ends.
 */
public record MapProof(StateProof state, byte[] key, byte[] value, List<byte[]> frames) {
    /** Longest encoded proof. It is enough for about 3,000 changes of the members. */
    public static final int LENGTH_LIMIT = 1 << 22;

    /** A proof has two paths through trees. Each frame needs 12 KiB of memory, even if it has only a few bytes in the file. */
    private static final int FRAME_LIMIT = 2 * (TreeNodeLayout.MAX_LEVEL + 1);

    private static final String MAGIC = "PM";
    private static final int VERSION = 1;

    /**
     * Returns whether a file starts like a proof.
     *
     * @param firstBytes the first bytes of the file, at least 2.
     * @return true if these bytes are those of a proof.
     */
    public static boolean isProof(final byte... firstBytes) {
        return firstBytes[0] == MAGIC.charAt(0) && firstBytes[1] == MAGIC.charAt(1);
    }

    /**
     * Looks up a key.
     *
     * @param state  its proof was checked.
     * @param key    to look up.
     * @param source as for {@link CertifiedMap}.
     * @return the proof, with the value.
     * @throws TreeDamageException if a frame is missing.
     */
    public static MapProof of(final StateProof state, final byte[] key, final Function<Digest, byte[]> source) {
        final List<byte[]> frames = new ArrayList<>();
        final byte[] value = new CertifiedMap(state.state(), digest -> {
                    final byte[] frame = source.apply(digest);
                    if (frame != null) {
                        frames.add(withoutZeroes(frame));
                    }
                    return frame;
                })
                .get(key);
        return new MapProof(state, key, value, frames);
    }

    private static byte[] withoutZeroes(final byte... frame) {
        int length = frame.length;
        while (length > 0 && frame[length - 1] == 0) {
            length--;
        }
        return Arrays.copyOf(frame, length);
    }

    /** Returns the other keys of the map that the proof shows. It shows the values of those in the leaf too. */
    public List<byte[]> otherKeys() {
        final Set<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
        final int statePathLength = frames.getFirst()[TreeNodeLayout.LEVEL_OFFSET] + 1;
        for (final byte[] frame : frames.subList(statePathLength, frames.size())) {
            final ByteBuffer node =
                    ByteBuffer.wrap(Arrays.copyOf(frame, LatticeFrame.LENGTH)).order(ByteOrder.LITTLE_ENDIAN);
            for (int i = 0; i < node.getChar(TreeNodeLayout.COUNT_OFFSET); i++) {
                final int entry = node.getChar(TreeNodeLayout.boundOffset(i));
                keys.add(Arrays.copyOfRange(node.array(), entry + 1, entry + 1 + Byte.toUnsignedInt(node.get(entry))));
            }
        }
        keys.remove(key);
        return List.copyOf(keys);
    }

    /** Returns the contents of a file with the proof. */
    public byte[] toBytes() {
        final byte[] signed = state.toBytes();
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final MapProofEncoder encoder = new MapProofEncoder()
                .wrap(buffer, 0)
                .putMagic((byte) MAGIC.charAt(0), (byte) MAGIC.charAt(1))
                .version(VERSION);
        final MapProofEncoder.FramesEncoder group = encoder.framesCount(frames.size());
        frames.forEach(frame -> group.next().putFrame(frame, 0, frame.length));
        encoder.putState(signed, 0, signed.length).putKey(key, 0, key.length);
        return Arrays.copyOf(buffer.byteArray(), encoder.limit());
    }

    /**
     * Checks a proof.
     *
     * @param bytes from anywhere.
     * @return what it proves.
     * @throws IllegalArgumentException if it proves nothing. The message is one line for the user.
     */
    public static MapProof check(final byte... bytes) {
        try {
            final MapProofDecoder decoder = new MapProofDecoder()
                    .wrap(new UnsafeBuffer(bytes), 0, MapProofDecoder.BLOCK_LENGTH, MapProofDecoder.SCHEMA_VERSION);
            require(isProof((byte) decoder.magic(0), (byte) decoder.magic(1)), "the file is no proof");
            require(decoder.version() == VERSION, "the proof has an unknown version");
            final Map<Digest, byte[]> frames = new HashMap<>();
            for (final MapProofDecoder.FramesDecoder entry : decoder.frames()) {
                require(frames.size() < FRAME_LIMIT, "the proof has too many frames");
                final byte[] frame = new byte[LatticeFrame.LENGTH];
                require(entry.frameLength() <= frame.length, "a frame is too long");
                entry.getFrame(frame, 0, frame.length);
                frames.put(Digest.of(frame), frame);
            }
            final byte[] signed = new byte[Math.clamp(decoder.stateLength(), 0, bytes.length)];
            decoder.getState(signed, 0, signed.length);
            final byte[] key = new byte[decoder.keyLength()];
            decoder.getKey(key, 0, key.length);
            final StateProof state = StateProof.parse(signed);
            state.check();
            final MapProof proof = of(state, key, frames::get);
            require(Arrays.equals(proof.toBytes(), bytes), "the proof is damaged");
            return proof;
        } catch (final IndexOutOfBoundsException | TreeDamageException e) {
            throw new IllegalArgumentException("the proof is cut off or damaged", e);
        }
    }

    private static void require(final boolean condition, final String failure) {
        if (!condition) {
            throw new IllegalArgumentException(failure);
        }
    }
}
