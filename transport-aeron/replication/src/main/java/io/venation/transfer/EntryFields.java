package io.venation.transfer;

import io.venation.file.internal.RawPath;
import io.venation.internal.codec.transfer.SymbolicLinkDecoder;
import io.venation.session.SessionException;
import io.venation.session.internal.ControlText;
import java.nio.ByteBuffer;
import java.nio.file.attribute.FileTime;
import java.time.Instant;

/** Reads and validates the fields that describe an entry. */
final class EntryFields {
    private EntryFields() {}

    static byte[] path(final int length, final ControlText.Getter getter) {
        return ControlText.bytes(length, RawPath.LENGTH_LIMIT, getter);
    }

    static byte[] linkText(final SymbolicLinkDecoder message) {
        final byte[] text = ControlText.bytes(message.textLength(), RawPath.LENGTH_LIMIT, message::getText);
        for (final byte b : text) {
            if (b == 0) {
                throw new SessionException("text of a symbolic link contains a NUL byte");
            }
        }
        if (text.length == 0) {
            throw new SessionException("text of a symbolic link is empty");
        }
        return text;
    }

    static FileTime modified(final long seconds, final long nanos) {
        if (seconds < Instant.MIN.getEpochSecond() || seconds > Instant.MAX.getEpochSecond() || nanos > 999_999_999) {
            throw new SessionException("modification time of " + seconds + " s and " + nanos + " ns is invalid");
        }
        return FileTime.from(Instant.ofEpochSecond(seconds, nanos));
    }

    /** Returns a stamp in the form that the index takes. */
    static byte[] stamp(final long stamp) {
        return ByteBuffer.allocate(Long.BYTES).putLong(stamp).array();
    }
}
