package io.venation.overlay;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.internal.codec.overlay.BodyDecoder;
import io.venation.internal.codec.overlay.MessageHeaderDecoder;
import io.venation.internal.codec.overlay.MessageHeaderEncoder;
import io.venation.overlay.internal.OverlayCodec;
import io.venation.overlay.internal.OverlayMessage.Body;
import io.venation.overlay.internal.OverlayMessages;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.generation.CompilerUtil;
import org.agrona.generation.StringWriterOutputManager;
import org.agrona.sbe.MessageDecoderFlyweight;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;
import uk.co.real_logic.sbe.generation.java.JavaGenerator;
import uk.co.real_logic.sbe.xml.IrGenerator;
import uk.co.real_logic.sbe.xml.ParserOptions;
import uk.co.real_logic.sbe.xml.XmlSchemaParser;

/** Exchanges messages between two versions of the schema. The newer one has one field more. */
final class OverlaySchemaTest {
    private static final String FIELD = "<group name=\"chain\"";
    private static final String NEWER_FIELD =
            "<field name=\"added\" id=\"99\" type=\"uint32\" sinceVersion=\"2\"/>" + FIELD;
    private static final int NEWER_LENGTH = BodyDecoder.BLOCK_LENGTH + Integer.BYTES;

    private final OverlayCodec codec = new OverlayCodec();
    private final Body body = new OverlayMessages(new SplittableRandom(1)).body(1, 5);

    private static byte[] recorded() throws IOException {
        try (var in = OverlaySchemaTest.class.getResourceAsStream("overlay-version-1.txt")) {
            return HexFormat.of()
                    .parseHex(new String(in.readAllBytes(), StandardCharsets.UTF_8)
                            .lines()
                            .filter(line -> !line.startsWith("#"))
                            .collect(Collectors.joining()));
        }
    }

    /** Compiles a decoder of the newer schema. */
    private static MessageDecoderFlyweight newerDecoder() throws Exception {
        final Path file = Path.of("src/main/sbe/overlay.xml");
        final String schema = Files.readString(file);
        assertTrue(schema.contains(FIELD));
        final InputSource source = new InputSource(new StringReader(schema.replace(FIELD, NEWER_FIELD)
                .replace(" version=\"1\"\n", " version=\"2\"\n")
                .replace("io.venation.internal.codec.overlay", "newer")));
        source.setSystemId(file.toUri().toString());
        final StringWriterOutputManager output = new StringWriterOutputManager();
        output.setPackageName("newer");
        new JavaGenerator(
                        new IrGenerator()
                                .generate(XmlSchemaParser.parse(
                                        source,
                                        ParserOptions.builder()
                                                .xIncludeAware(true)
                                                .build())),
                        MutableDirectBuffer.class.getName(),
                        DirectBuffer.class.getName(),
                        false,
                        true,
                        false,
                        output)
                .generate();
        return (MessageDecoderFlyweight) CompilerUtil.compileInMemory("newer.BodyDecoder", output.getSources())
                .getConstructor()
                .newInstance();
    }

    @Test
    void shouldStillWriteTheRecordedMessage() throws IOException {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[1_024]);
        final byte[] written = Arrays.copyOf(buffer.byteArray(), codec.encode(body, buffer, 0));
        assertArrayEquals(recorded(), written, () -> HexFormat.of().formatHex(written));
    }

    @Test
    void shouldReadTheRecordedMessageWithANewerSchema() throws Exception {
        final UnsafeBuffer buffer = new UnsafeBuffer(recorded());
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, 0);
        final MessageDecoderFlyweight newer = newerDecoder()
                .wrap(buffer, MessageHeaderDecoder.ENCODED_LENGTH, header.blockLength(), header.version());
        assertEquals(NEWER_LENGTH, newer.sbeBlockLength());
        assertEquals(0xFFFF_FFFFL, newer.getClass().getMethod("added").invoke(newer));
        assertEquals(buffer.capacity(), MessageHeaderDecoder.ENCODED_LENGTH + newer.sbeDecodedLength());
    }

    @Test
    void shouldReadAMessageOfANewerSchema() throws IOException {
        final byte[] old = recorded();
        final int end = MessageHeaderDecoder.ENCODED_LENGTH + BodyDecoder.BLOCK_LENGTH;
        final UnsafeBuffer newer = new UnsafeBuffer(new byte[old.length + Integer.BYTES]);
        newer.putBytes(0, old, 0, end);
        newer.putInt(end, 7);
        newer.putBytes(end + Integer.BYTES, old, end, old.length - end);
        new MessageHeaderEncoder().wrap(newer, 0).blockLength(NEWER_LENGTH).version(2);
        assertEquals(body, codec.decode(newer, 0, newer.capacity()));
    }
}
