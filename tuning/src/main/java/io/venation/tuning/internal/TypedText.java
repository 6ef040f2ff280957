package io.venation.tuning.internal;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.regex.Pattern;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/**
 * Reads the lines of a file that a user has typed. The file is UTF-8, or has a byte order mark. Lines end with LF, CRLF
 * or CR. One thread.
 */
public final class TypedText {
    /** Most bytes of a file that {@link #read(Path)} accepts, and most characters between two line feeds. */
    public static final int LENGTH_LIMIT = 16 << 20;

    private static final Pattern INNER_RETURN = Pattern.compile("\r(?!\r?\\z)");
    private static final String BYTE_ORDER_MARK = "\uFEFF";
    /**
     * No text contains this character, but UTF-16 without a mark does. The decoder also puts it in place of invalid bytes,
     * because its exception would not tell the line.
     */
    private static final String NO_TEXT = "\0";

    private final String file;
    private final Pattern lineBreak;
    private final Charset charset;
    private final Reader reader;
    private final Queue<String> pending = new ArrayDeque<>();
    private int lineCount;

    /**
     * One line.
     *
     * @param file   name for messages.
     * @param number from 1.
     * @param exact  the line with all its spaces and with the CR of a CRLF, but without a byte order mark.
     */
    public record Line(String file, int number, String exact) {
        /** Returns whether the line is blank, or starts with {@code #} or {@code ;}. */
        public boolean isComment() {
            final String text = text();
            return text.isEmpty() || text.startsWith("#") || text.startsWith(";");
        }

        /** Returns the line without spaces at its ends. */
        public String text() {
            return strip(exact);
        }

        /** Returns a message that names the file, the line and the cause. */
        public String problem(final String cause) {
            return file + ": line " + number + ": " + cause;
        }
    }

    /**
     * Starts to read a stream of any length.
     *
     * @param in        the caller closes it.
     * @param file      name for messages.
     * @param lineBreak matches each CR that ends a line without an LF.
     * @throws IOException if the stream cannot be read.
     */
    public TypedText(final InputStream in, final String file, final Pattern lineBreak) throws IOException {
        final BOMInputStream bytes = BOMInputStream.builder()
                .setInputStream(in)
                .setByteOrderMarks(
                        ByteOrderMark.UTF_8,
                        ByteOrderMark.UTF_16LE,
                        ByteOrderMark.UTF_16BE,
                        ByteOrderMark.UTF_32LE,
                        ByteOrderMark.UTF_32BE)
                .get();
        this.file = file;
        this.lineBreak = lineBreak;
        charset = Charset.forName(Objects.requireNonNullElse(bytes.getBOMCharsetName(), "UTF-8"));
        reader = new BufferedReader(new InputStreamReader(
                bytes,
                charset.newDecoder().onMalformedInput(CodingErrorAction.REPLACE).replaceWith(NO_TEXT)));
    }

    /**
     * Reads a file or a pipe.
     *
     * @param file of at most {@link #LENGTH_LIMIT} bytes.
     * @return all lines, also the comments.
     * @throws IOException if the file is unreadable. A {@link FileSystemException} if it is too long, or has another
     *                     encoding.
     */
    public static List<Line> read(final Path file) throws IOException {
        return read(file, LENGTH_LIMIT);
    }

    /**
     * Reads a file or a pipe.
     *
     * @param file        to read.
     * @param lengthLimit in bytes.
     * @return all lines, also the comments.
     * @throws IOException as {@link #read(Path)}.
     */
    public static List<Line> read(final Path file, final int lengthLimit) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in, file.toString(), lengthLimit);
        }
    }

    /**
     * Reads a stream to its end.
     *
     * @param in          the caller closes it.
     * @param file        name for messages.
     * @param lengthLimit in bytes.
     * @return all lines, also the comments.
     * @throws IOException as {@link #read(Path)}.
     */
    public static List<Line> read(final InputStream in, final String file, final int lengthLimit) throws IOException {
        final byte[] bytes;
        try {
            bytes = in.readNBytes(lengthLimit + 1);
        } catch (final IOException e) { // such as "Is a directory", which names no file
            throw (IOException) new FileSystemException(file, null, e.getMessage()).initCause(e);
        }
        if (bytes.length > lengthLimit) {
            throw new FileSystemException(file, null, "the file is longer than " + lengthLimit + " bytes");
        }
        final TypedText text = new TypedText(new ByteArrayInputStream(bytes), file, INNER_RETURN);
        final List<Line> lines = new ArrayList<>();
        for (Line line = text.next(); line != null; line = text.next()) {
            lines.add(line);
        }
        return lines;
    }

    /** Returns the lines that are text, from the contents of a file that may be damaged. */
    public static List<Line> readableLines(final byte[] bytes, final String file) {
        final List<Line> lines = new ArrayList<>();
        try {
            final TypedText text = new TypedText(new ByteArrayInputStream(bytes), file, INNER_RETURN);
            for (Line line = text.nextOfAnyBytes(); line != null; line = text.nextOfAnyBytes()) {
                if (!line.exact.contains(NO_TEXT)) {
                    lines.add(line);
                }
            }
        } catch (final IOException _) {
            // a line is too long, so the rest is unreadable
        }
        return lines;
    }

    /**
     * Reads a line.
     *
     * @return the line, or null after the last.
     * @throws IOException as {@link #read(Path)}.
     */
    public Line next() throws IOException {
        final Line line = nextOfAnyBytes();
        if (line != null && line.exact.contains(NO_TEXT)) {
            throw refusal(lineCount, "is not text in " + charset + ". Save the file as UTF-8");
        }
        return line;
    }

    private Line nextOfAnyBytes() throws IOException {
        if (pending.isEmpty() && !readToLineFeed()) {
            return null;
        }
        lineCount++;
        final String text = pending.remove();
        // Joined files have a mark on later lines too.
        return new Line(file, lineCount, text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text);
    }

    private boolean readToLineFeed() throws IOException {
        int c = reader.read();
        if (c < 0) {
            return false;
        }
        final StringBuilder text = new StringBuilder();
        for (; c >= 0 && c != '\n'; c = reader.read()) {
            if (text.length() == LENGTH_LIMIT) {
                throw refusal(lineCount + 1, "is longer than " + LENGTH_LIMIT + " characters");
            }
            text.append((char) c);
        }
        Collections.addAll(pending, lineBreak.split(text, -1));
        return true;
    }

    private FileSystemException refusal(final int lineNumber, final String cause) {
        return new FileSystemException(file, null, "line " + lineNumber + ": " + cause);
    }

    /** Returns a text without the characters of {@link #isSpace} at its ends. */
    public static String strip(final String text) {
        int start = 0;
        int end = text.length();
        while (start < end && isSpace(text.charAt(start))) {
            start++;
        }
        while (start < end && isSpace(text.charAt(end - 1))) {
            end--;
        }
        return text.substring(start, end);
    }

    /** Returns whether a character is white space, a no-break or zero-width space, or the end-of-file mark of DOS. */
    public static boolean isSpace(final char c) {
        return Character.isWhitespace(c) || Character.isSpaceChar(c) || c == 0x200B || c == 0xFEFF || c == 0x1A;
    }
}
