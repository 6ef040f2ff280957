package io.venation.cli;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Formats values for {@code --json}, one value per line. */
public final class Json {
    private Json() {}

    /**
     * Formats a value as JSON.
     *
     * @param value a map, collection, string, number, boolean or null. {@link RawText#wellFormed} replaces invalid
     *              bytes.
     * @return one line without a line end.
     */
    public static String of(final Object value) {
        try {
            return RawText.wellFormed(JSON.std.asString(value));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
