package io.venation.link.internal.wire;

import io.venation.frame.internal.PrintableText;
import io.venation.internal.codec.link.BooleanType;
import io.venation.internal.codec.link.ContentKind;
import io.venation.internal.codec.link.FollowRequestEncoder;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.journal.internal.Fields;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.StreamContent;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.session.ControlWriter;
import io.venation.session.SessionException;
import io.venation.session.internal.ControlText;
import io.venation.session.internal.Protocol;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Defines the protocol that copies a journal to other sites. */
public final class LinkProtocol {
    public static final Protocol PROTOCOL = protocol("venation link source");

    /** The same between sites, whose errors name another command. */
    public static final Protocol SITE_PROTOCOL = protocol("venation link run");

    /** Interval of the source's Beat messages. */
    public static final long BEAT_NS = TimeUnit.SECONDS.toNanos(1);
    /** A sink connects again if the source is silent for so long. */
    public static final long SOURCE_SILENCE_NS = TimeUnit.SECONDS.toNanos(5);
    /** The source disconnects a sink that is silent for so long. Longer, because a sink waits for its disk. */
    public static final long SINK_SILENCE_NS = TimeUnit.SECONDS.toNanos(10);

    /** Most streams of one source or sink. */
    public static final int STREAM_LIMIT = 1_024;

    /** Most bytes of a stream's name, and of a text for the user. */
    public static final int TEXT_LIMIT = 1_024;

    private LinkProtocol() {}

    private static Protocol protocol(final String command) {
        return new Protocol(
                FollowRequestEncoder.SCHEMA_ID,
                FollowRequestEncoder.SCHEMA_VERSION,
                Protocol.Frames.TO_CLIENT,
                "sink",
                "source",
                command);
    }

    public static SessionException violation(final String problem) {
        return new SessionException(FailureCode.PROTOCOL_VIOLATION, problem);
    }

    public static SessionException unknown(final MessageHeaderDecoder header) {
        return violation("message of unknown kind " + header.templateId());
    }

    /** Returns a sequence from the peer, unless it is out of range. */
    public static long position(final long sequence) {
        if (sequence < 0) {
            throw violation("a position is out of range");
        }
        return sequence;
    }

    /** Encodes a text, and cuts it off at the limit. */
    public static byte[] bytes(final String text) {
        final byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return Arrays.copyOf(bytes, Math.min(bytes.length, TEXT_LIMIT));
    }

    /** Decodes a text from the peer. The result can contain control characters. */
    public static String text(final int length, final ControlText.Getter field) {
        return new String(ControlText.bytes(length, TEXT_LIMIT, field), StandardCharsets.UTF_8);
    }

    public static Digest digest(final ControlText.Getter field) {
        return Digest.read(ControlText.bytes(ReceiptLayout.DIGEST_LENGTH, TEXT_LIMIT, field), 0);
    }

    public static UUID id(final ControlText.Getter field) {
        return SegmentHeader.streamId(ControlText.bytes(2 * Long.BYTES, TEXT_LIMIT, field));
    }

    /** Encodes a lineage, or nothing for null. */
    public static byte[] bytes(final Lineage lineage) {
        return lineage == null ? new byte[0] : Fields.encode(lineage::write);
    }

    @FunctionalInterface
    interface Decoder<T> {
        T read(DataInputStream in) throws IOException;
    }

    /** Decodes a field from the peer. */
    static <T> T decode(final int length, final ControlText.Getter field, final Decoder<T> decoder) {
        final byte[] bytes = ControlText.bytes(length, ControlWriter.MESSAGE_LIMIT, field);
        try {
            return decoder.read(Fields.decoder(bytes));
        } catch (final IOException e) {
            throw violation("the description of a journal is malformed: " + e.getMessage());
        }
    }

    /** Returns the name of the stream in a directory. */
    public static String streamName(final Path directory) {
        return String.valueOf(directory.toAbsolutePath().normalize().getFileName());
    }

    public static BooleanType flag(final boolean value) {
        return value ? BooleanType.T : BooleanType.F;
    }

    public static ContentKind kind(final StreamContent content) {
        return content == StreamContent.MESSAGES ? ContentKind.MESSAGES : ContentKind.BYTES;
    }

    public static StreamContent content(final ContentKind kind) {
        return switch (kind) {
            case BYTES -> StreamContent.BYTES;
            case MESSAGES -> StreamContent.MESSAGES;
            default -> throw violation("the stream has content of an unknown kind");
        };
    }

    /** Checks the names of the streams of one source or sink. */
    public static void requireStreams(final List<String> names) {
        if (names.isEmpty() || names.size() > STREAM_LIMIT) {
            throw new IllegalArgumentException(names.size() + " streams: one process can have 1.." + STREAM_LIMIT);
        }
        final Set<String> seen = new HashSet<>();
        for (final String name : names) {
            if (!seen.add(name)) {
                throw new IllegalArgumentException(
                        "two streams have the name " + PrintableText.of(name) + ". Give each its own name");
            }
        }
    }
}
