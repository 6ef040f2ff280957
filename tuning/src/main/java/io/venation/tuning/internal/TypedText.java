package io.venation.tuning.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.regex.Pattern;

/**
 * Reads the lines of a file as an editor on any system saves it: UTF-8, UTF-16 or UTF-32, with or without a byte order
 * mark, with LF, CRLF or CR. A legacy encoding cannot be identified, so only comments may use one. One thread.
 */
public final class TypedText {
    /** Most bytes of a file that {@link #read(Path)} accepts, and most characters between two line feeds. */
    public static final int LENGTH_LIMIT = 16 << 20;

    private static final Pattern INNER_RETURN = Pattern.compile("\r(?!\r?\\z)");
    private static final String BYTE_ORDER_MARK = "\uFEFF";
    /** Stands for invalid UTF-16 or UTF-32. Unicode assigns no character to it. */
    private static final String DAMAGE = "\uFFFF";

    private final String file;
    private final Pattern lineBreak;
    private final Charset charset;
    private final Reader reader;
    private final Queue<String> pending = new ArrayDeque<>();
    private int lineCount;

    /**
     * One line.
     *
     * @param file      name for messages.
     * @param number    from 1.
     * @param exact     the line with all its spaces and with the CR of a CRLF, but without a byte order mark.
     * @param isUnicode false if the line has a legacy encoding. Each character then stands for one byte.
     */
    public record Line(String file, int number, String exact, boolean isUnicode) {
        /** Returns whether the line is blank, or starts with {@code #} or {@code ;}. */
        public boolean isComment() {
            final String text = strip(exact);
            return text.isEmpty() || text.startsWith("#") || text.startsWith(";");
        }

        /**
         * Returns the line without spaces at its ends.
         *
         * @return the text.
         * @throws IllegalArgumentException if it is no text or has a legacy encoding. The message names file and line.
         */
        public String text() {
            try {
                return requireText(strip(exact));
            } catch (final IllegalArgumentException e) {
                throw new IllegalArgumentException(problem(e.getMessage()), e);
            }
        }

        /**
         * Checks the part of this line that is no comment.
         *
         * @param part of {@link #exact}.
         * @return the part.
         * @throws IllegalArgumentException if it is no text or has a legacy encoding. The message is only the cause.
         */
        public String requireText(final String part) {
            if (part.indexOf('\0') >= 0) {
                throw new IllegalArgumentException("contains a zero byte. Save the file as plain text in UTF-8");
            }
            if (!isUnicode && part.chars().anyMatch(c -> c >= 0x80)) {
                throw new IllegalArgumentException("has an unknown encoding. Save the file as UTF-8");
            }
            return part;
        }

        /** Returns {@link #exact} in UTF-8, or in its legacy encoding. */
        public byte[] bytes() {
            return exact.getBytes(isUnicode ? UTF_8 : ISO_8859_1);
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
        final PushbackInputStream bytes = new PushbackInputStream(in, Integer.BYTES);
        final byte[] start = bytes.readNBytes(Integer.BYTES);
        bytes.unread(start);
        this.file = file;
        this.lineBreak = lineBreak;
        charset = charsetOf(HexFormat.of().formatHex(start));
        reader = new BufferedReader(new InputStreamReader(
                bytes,
                charset.newDecoder().onMalformedInput(CodingErrorAction.REPLACE).replaceWith(DAMAGE)));
    }

    /** Uses the byte order mark, or else the zeros of ASCII characters. ISO 8859-1 passes all other bytes on. */
    private static Charset charsetOf(final String startHex) {
        if (startHex.matches("(fffe|(?!00)..00)0000")) {
            return StandardCharsets.UTF_32LE;
        }
        if (startHex.matches("0000(feff|00(?!00)..)")) {
            return StandardCharsets.UTF_32BE;
        }
        if (startHex.matches("fffe.*|((?!00)..00)+")) {
            return StandardCharsets.UTF_16LE;
        }
        return startHex.matches("feff.*|(00(?!00)..)+") ? StandardCharsets.UTF_16BE : ISO_8859_1;
    }

    /**
     * Reads a file or a pipe.
     *
     * @param file of at most {@link #LENGTH_LIMIT} bytes.
     * @return all lines, also the comments.
     * @throws IOException if the file is unreadable, damaged or too long. The caller adds its name to the message.
     */
    public static List<Line> read(final Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in, file.toString(), LENGTH_LIMIT);
        }
    }

    /**
     * Reads a stream to its end.
     *
     * @param in          the caller closes it.
     * @param file        name for {@link Line#problem}.
     * @param lengthLimit in bytes.
     * @return all lines, also the comments.
     * @throws IOException as {@link #read(Path)}.
     */
    public static List<Line> read(final InputStream in, final String file, final int lengthLimit) throws IOException {
        final byte[] bytes = in.readNBytes(lengthLimit + 1);
        if (bytes.length > lengthLimit) {
            throw new IOException("the file is longer than " + lengthLimit + " bytes");
        }
        final TypedText text = new TypedText(new ByteArrayInputStream(bytes), file, INNER_RETURN);
        final List<Line> lines = new ArrayList<>();
        for (Line line = text.next(); line != null; line = text.next()) {
            lines.add(line);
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
        if (pending.isEmpty() && !readToLineFeed()) {
            return null;
        }
        lineCount++;
        String text = pending.remove();
        if (text.contains(DAMAGE)) {
            throw new IOException("line " + lineCount + ": is not valid " + charset + ". Save the file as UTF-8");
        }
        if (charset.equals(ISO_8859_1)) {
            try {
                text = UTF_8.newDecoder().decode(ISO_8859_1.encode(text)).toString();
            } catch (final CharacterCodingException _) {
                return new Line(file, lineCount, text, false);
            }
        }
        // Joined files have a mark on later lines too.
        return new Line(file, lineCount, text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text, true);
    }

    private boolean readToLineFeed() throws IOException {
        int c = reader.read();
        if (c < 0) {
            return false;
        }
        final StringBuilder text = new StringBuilder();
        for (; c >= 0 && c != '\n'; c = reader.read()) {
            if (text.length() == LENGTH_LIMIT) {
                throw new IOException("line " + (lineCount + 1) + ": is longer than " + LENGTH_LIMIT + " characters");
            }
            text.append((char) c);
        }
        Collections.addAll(pending, lineBreak.split(text, -1));
        return true;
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
