package io.venation.cli.internal.command.link;

import io.venation.link.Acknowledgement;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses the value of {@code --acknowledge}. */
final class AcknowledgementName implements ITypeConverter<Acknowledgement> {
    private static final String REPLICATED = "replicated=";

    @Override
    public Acknowledgement convert(final String text) {
        if (text.matches(REPLICATED + "\\d{1,4}")) {
            try {
                return new Acknowledgement.Replicated(Integer.parseInt(text.substring(REPLICATED.length())));
            } catch (final IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
        return switch (text) {
            case "written" -> new Acknowledgement.Written();
            case "durable" -> new Acknowledgement.Durable();
            case "in-sync" -> Acknowledgement.IN_SYNC;
            default ->
                throw new TypeConversionException(
                        "must be written, durable, in-sync or replicated=K, not '" + text + "'");
        };
    }
}
