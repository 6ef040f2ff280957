package io.venation.session;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.internal.codec.transfer.FileBeginDecoder;
import io.venation.internal.codec.transfer.FileBeginEncoder;
import io.venation.internal.codec.transfer.MessageHeaderDecoder;
import io.venation.internal.codec.transfer.MessageHeaderEncoder;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.generation.CompilerUtil;
import org.agrona.generation.StringWriterOutputManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;
import uk.co.real_logic.sbe.generation.java.JavaGenerator;
import uk.co.real_logic.sbe.ir.Ir;
import uk.co.real_logic.sbe.xml.IrGenerator;
import uk.co.real_logic.sbe.xml.ParserOptions;
import uk.co.real_logic.sbe.xml.XmlSchemaParser;

/** Exchanges messages between two versions of a schema. The newer one has one field more. */
class SchemaVersionTest {
    private static final int NEWER_VERSION = FileBeginEncoder.SCHEMA_VERSION + 1;
    private static final String FIELD =
            "    <field name=\"firstSequence\" id=\"2\" type=\"uint64\"/>\n    <data name=\"path\" id=\"3\"";
    private static final String NEWER_FIELD = "    <field name=\"firstSequence\" id=\"2\" type=\"uint64\"/>\n"
            + "    <field name=\"added\" id=\"9\" type=\"uint32\" sinceVersion=\"" + NEWER_VERSION
            + "\"/>\n"
            + "    <data name=\"path\" id=\"3\"";
    private static final long NULL_VALUE = 0xffff_ffffL;

    private static byte[] recorded() throws IOException {
        try (var in = SchemaVersionTest.class.getResourceAsStream("transfer-version-1.txt")) {
            final String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return HexFormat.of()
                    .parseHex(text.lines()
                            .filter(line -> !line.startsWith("#"))
                            .collect(Collectors.joining())
                            .replace(" ", ""));
        }
    }

    /** Compiles a codec of the newer schema. */
    private static Object newer(final String name) throws Exception {
        final Path file = Path.of("src/main/sbe/transfer.xml");
        final String schema = Files.readString(file);
        assertTrue(schema.contains(FIELD));
        final String changed = schema.replace(FIELD, NEWER_FIELD)
                .replace(
                        " version=\"" + FileBeginEncoder.SCHEMA_VERSION + "\"\n",
                        " version=\"" + NEWER_VERSION + "\"\n")
                .replace("io.venation.internal.codec.transfer", "newer");
        final InputSource source = new InputSource(new StringReader(changed));
        source.setSystemId(file.toUri().toString());
        final Ir ir = new IrGenerator()
                .generate(XmlSchemaParser.parse(
                        source, ParserOptions.builder().xIncludeAware(true).build()));
        final StringWriterOutputManager output = new StringWriterOutputManager();
        output.setPackageName("newer");
        new JavaGenerator(
                        ir,
                        MutableDirectBuffer.class.getName(),
                        DirectBuffer.class.getName(),
                        false,
                        false,
                        false,
                        output)
                .generate();
        final Map<String, CharSequence> sources = new HashMap<>(output.getSources());
        sources.keySet().removeIf(type -> !type.matches("newer[.](FileBegin|MessageHeader|MetaAttribute).*"));
        return CompilerUtil.compileInMemory("newer." + name, sources)
                .getConstructor()
                .newInstance();
    }

    private static Object call(final Object codec, final String name, final Object... arguments) throws Exception {
        return Arrays.stream(codec.getClass().getMethods())
                .filter(method -> method.getName().equals(name)
                        && !method.isBridge()
                        && accepts(method.getParameterTypes(), arguments))
                .findFirst()
                .orElseThrow()
                .invoke(codec, arguments);
    }

    private static boolean accepts(final Class<?>[] types, final Object[] arguments) {
        return types.length == arguments.length
                && IntStream.range(0, types.length)
                        .allMatch(i -> types[i].isPrimitive() || types[i].isInstance(arguments[i]));
    }

    @Test
    void shouldStillWriteTheRecordedMessage() throws Exception {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[64]);
        final MessageHeaderEncoder header = new MessageHeaderEncoder();
        final FileBeginEncoder message = new FileBeginEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .length(100_000)
                .firstSequence(7)
                .putPath("a/b".getBytes(StandardCharsets.US_ASCII), 0, 3);
        header.version(1); // later versions have changed only other messages
        assertArrayEquals(recorded(), Arrays.copyOf(buffer.byteArray(), message.limit()));
    }

    @Test
    @Tag("slow")
    void shouldReadTheRecordedMessageWithANewerSchema() throws Exception {
        final UnsafeBuffer buffer = new UnsafeBuffer(recorded());
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, 0);
        final Object message = newer("FileBeginDecoder");
        call(message, "wrap", buffer, MessageHeaderDecoder.ENCODED_LENGTH, header.blockLength(), header.version());
        assertEquals(100_000L, call(message, "length"));
        assertEquals(7L, call(message, "firstSequence"));
        assertEquals(NULL_VALUE, call(message, "added"));
        assertEquals(3, call(message, "pathLength"));
    }

    @Test
    @Tag("slow")
    void shouldReadAMessageOfANewerSchema() throws Exception {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[64]);
        final Object written = newer("FileBeginEncoder");
        call(written, "wrap", buffer, MessageHeaderDecoder.ENCODED_LENGTH);
        call(written, "length", 100_000L);
        call(written, "firstSequence", 7L);
        call(written, "added", 5L);
        call(written, "putPath", "a/b".getBytes(StandardCharsets.US_ASCII), 0, 3);
        final FileBeginDecoder message = new FileBeginDecoder()
                .wrap(
                        buffer,
                        MessageHeaderDecoder.ENCODED_LENGTH,
                        (int) call(written, "sbeBlockLength"),
                        NEWER_VERSION);
        assertEquals(100_000, message.length());
        assertEquals(7, message.firstSequence());
        final byte[] path = new byte[message.pathLength()];
        message.getPath(path, 0, path.length);
        assertEquals("a/b", new String(path, StandardCharsets.US_ASCII));
    }
}
