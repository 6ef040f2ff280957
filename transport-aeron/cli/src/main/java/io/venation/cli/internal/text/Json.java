package io.venation.cli.internal.text;

import io.venation.cli.internal.process.RawText;
import java.io.IOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import tools.jackson.core.JacksonException;
import tools.jackson.jr.ob.JSON;

/**
 * Formats values for {@code --json}, one value per line, and parses them.
 *
 * <p>A record becomes an object with a field for each component, in snake case and without a leading "is":
 * {@code timeMs} is {@code time_ms}, and {@code isShared} is {@code shared}. So scripts depend on the names of these
 * components. Null has no field. A digest, a node's id, a path and an instant become their text, an enum its name in
 * lower case, and a byte array Base64.
 */
public final class Json {
    private static final JSON MAPPER = JSON.builder()
            .enable(JSON.Feature.ACCEPT_CASE_INSENSITIVE_ENUMS)
            .register(new JsonRecords())
            .build();

    private Json() {}

    /** Gives a component a field name that these rules cannot produce. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    public @interface Name {
        /**
         * Returns the name.
         *
         * @return the name of the field.
         */
        String value();
    }

    /**
     * Writes the fields of a record, of a map or of a list of these in place of the component. Parsing does not collect
     * these fields again.
     */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    public @interface Inline {}

    /**
     * Formats a value as JSON.
     *
     * @param value a record, map, collection, string, number, boolean or null. {@link RawText#wellFormed} replaces
     *              invalid bytes.
     * @return one line without a line end.
     */
    public static String of(final Object value) {
        return RawText.wellFormed(MAPPER.asString(value));
    }

    /**
     * Formats the fields of several values as one object.
     *
     * @param parts records and maps whose fields have different names. Null adds no field.
     * @return one line without a line end.
     */
    public static String merged(final Object... parts) {
        record Merged(@Inline List<Object> parts) {}
        return of(new Merged(Arrays.asList(parts)));
    }

    /**
     * Parses an object. Fields without a component are ignored, and components without a field are null, 0 or false.
     *
     * @param <T>  a record of strings, numbers, booleans, enums, ids of nodes, lists, maps and such records.
     * @param type its class.
     * @param text the JSON.
     * @return the record.
     * @throws IOException if the text is no such object.
     */
    public static <T extends Record> T parse(final Class<T> type, final String text) throws IOException {
        return read(() -> MAPPER.beanFrom(type, text));
    }

    /**
     * Parses an array of objects, each as {@link #parse} does.
     *
     * @param <T>  a record.
     * @param type its class.
     * @param text the JSON.
     * @return the records.
     * @throws IOException if the text is no such array.
     */
    public static <T extends Record> List<T> parseList(final Class<T> type, final String text) throws IOException {
        return read(() -> MAPPER.listOfFrom(type, text));
    }

    private static <T> T read(final Supplier<T> parser) throws IOException {
        try {
            return parser.get();
        } catch (final JacksonException | IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
