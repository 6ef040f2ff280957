package io.venation.link.internal.request;

import io.venation.journal.internal.StreamEpoch;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Tells how a {@link Request} has ended. */
public sealed interface Answer {
    /**
     * The site is the original.
     *
     * @param isChanged false if it was the original before.
     * @param missing   what a forced take-over is known to give up, or an empty text.
     * @param warnings  one line for each site that was not asked, or that does not follow.
     * @param aloneWarning the risk of an original that continues alone, or an empty text.
     */
    record Promoted(StreamEpoch epoch, boolean isChanged, String missing, List<String> warnings, String aloneWarning)
            implements Answer {
        public Promoted alone(final String warning) {
            return new Promoted(epoch, isChanged, missing, warnings, warning);
        }

        public Promoted withWarning(final String warning) {
            return new Promoted(
                    epoch,
                    isChanged,
                    missing,
                    Stream.concat(warnings.stream(), Stream.of(warning)).toList(),
                    aloneWarning);
        }
    }

    /** The site has taken the step. The line is for the user. */
    record Done(String line) implements Answer {}

    /** The site has not taken the step. The reason follows the name of the directory in an error. */
    record Refused(String reason) implements Answer {}

    /** Writes a letter for the kind, and the fields. */
    default void write(final DataOutput out) throws IOException {
        switch (this) {
            case Promoted promoted -> {
                out.writeByte('P');
                promoted.epoch().write(out);
                out.writeBoolean(promoted.isChanged());
                out.writeUTF(promoted.missing());
                out.writeShort(promoted.warnings().size());
                for (final String warning : promoted.warnings()) {
                    out.writeUTF(warning);
                }
                out.writeUTF(promoted.aloneWarning());
            }
            case Done(String line) -> {
                out.writeByte('D');
                out.writeUTF(line);
            }
            case Refused(String reason) -> {
                out.writeByte('R');
                out.writeUTF(reason);
            }
        }
    }

    static Answer read(final DataInput in) throws IOException {
        return switch (in.readByte()) {
            case 'P' -> new Promoted(StreamEpoch.read(in), in.readBoolean(), in.readUTF(), readLines(in), in.readUTF());
            case 'D' -> new Done(in.readUTF());
            case 'R' -> new Refused(in.readUTF());
            default -> throw new IOException("the answer is unknown");
        };
    }

    private static List<String> readLines(final DataInput in) throws IOException {
        final List<String> lines = new ArrayList<>();
        for (int count = in.readUnsignedShort(); count > 0; count--) {
            lines.add(in.readUTF());
        }
        return List.copyOf(lines);
    }
}
