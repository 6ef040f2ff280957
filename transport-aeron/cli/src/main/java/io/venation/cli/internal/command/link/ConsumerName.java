package io.venation.cli.internal.command.link;

import io.venation.link.LinkConsumer;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Checks the name of a consumer on the command line. */
final class ConsumerName implements ITypeConverter<String> {
    @Override
    public String convert(final String text) {
        try {
            return LinkConsumer.requireName(text);
        } catch (final IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
