package io.venation.cli.internal.command.link;

import io.venation.cli.internal.option.OptionRules;
import io.venation.message.MessageLimits;
import io.venation.tuning.internal.Units;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** Defines how messages appear in a pipe, for {@code link write} and {@code link read}. */
final class MessageOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(names = "--lines", description = "Each line is a message.")
    private boolean hasLines;

    @Option(names = "--framed", description = "Each message follows its length, which has 4 bytes and is big-endian.")
    private boolean isFramed;

    @Option(
            names = "--max-length",
            paramLabel = "SIZE",
            converter = LengthText.class,
            description = "Bytes of the longest message, up to 1g (default 16m, which is 16 MiB).")
    private MessageLimits limits;

    /** Returns whether the command line asks for messages. */
    boolean isChosen() {
        new OptionRules(spec).excludes("--framed", "--lines");
        return hasLines || isFramed;
    }

    /** Call this method if the stream contains bytes. */
    void requireNoLimit() {
        new OptionRules(spec).unused("--max-length", true, "on a byte stream");
    }

    boolean isFramed() {
        return isFramed;
    }

    MessageLimits limits() {
        try {
            return limits == null ? MessageLimits.ofProperties() : limits;
        } catch (final IllegalArgumentException e) {
            throw new ParameterException(
                    spec.commandLine(), "system properties venation.message.*: " + e.getMessage(), e);
        }
    }

    /** Parses the value of {@code --max-length}. */
    static final class LengthText implements ITypeConverter<MessageLimits> {
        @Override
        public MessageLimits convert(final String text) {
            final long length = Units.bytes(text, Units.BINARY).orElse(Long.MAX_VALUE);
            if (length <= MessageLimits.LENGTH_LIMIT) {
                return MessageLimits.of((int) length);
            }
            throw new TypeConversionException("must be a size up to 1g, like 4096, 512k or 64m, not '" + text + "'");
        }
    }
}
