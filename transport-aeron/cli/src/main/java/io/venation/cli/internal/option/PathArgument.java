package io.venation.cli.internal.option;

import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts the arguments that name files. */
public final class PathArgument {
    private PathArgument() {}

    /** Converts a TARGET. A {@link Path} drops a slash at the end, so this converter adds a dot after it. */
    public static final class Target implements ITypeConverter<Path> {
        @Override
        public Path convert(final String text) {
            final Path path = PathArgument.convert(text);
            return text.endsWith("/") ? path.resolve(".") : path;
        }
    }

    /** Refuses an empty name, which a script passes if a variable is not set. Java would use the working directory. */
    public static Path convert(final String text) {
        if (text.isEmpty()) {
            throw new TypeConversionException("must not be empty");
        }
        return Path.of(text);
    }
}
