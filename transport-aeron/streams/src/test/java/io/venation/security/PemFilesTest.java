package io.venation.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.security.internal.PemFiles;
import io.venation.security.internal.WatchedFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PemFilesTest {
    private Path file;
    private String certificate;
    private String key;

    private static String block(final String label, final byte[] content) {
        return "-----BEGIN " + label + "-----\r\n" + Base64.getMimeEncoder().encodeToString(content) + "\r\n-----END "
                + label + "-----";
    }

    @BeforeEach
    void makeKey(@TempDir final Path folder) throws Exception {
        final NodeKey node = NodeKey.generate();
        file = folder.resolve("server.pem");
        certificate = block("CERTIFICATE", node.certificates()[0].getEncoded());
        key = block("PRIVATE KEY", node.privateKey().getEncoded());
    }

    private void assertRefused(final String cause) {
        final String message = assertThrows(IOException.class, () -> PemFiles.watch(file, null, null))
                .getMessage();
        assertTrue(message.startsWith(file + ": " + cause), message);
    }

    @Test
    void shouldReadFilesThatWereJoinedWithoutALineEnd() throws IOException {
        Files.writeString(file, "Bag Attributes\n" + certificate + key, StandardCharsets.UTF_16);
        assertEquals("TLS", PemFiles.watch(file, null, null).get().context().getProtocol());
    }

    @Test
    void shouldTrustOnlyUnchangedIssuersWhileTheirFileIsInvalid() throws Exception {
        final String gone =
                block("CERTIFICATE", NodeKey.generate().certificates()[0].getEncoded());
        final String added =
                block("CERTIFICATE", NodeKey.generate().certificates()[0].getEncoded());
        final String cutOff = gone.substring(0, 200) + "\n";
        final WatchedFiles<PemFiles.Tls> tls = PemFiles.watch(null, null, Files.writeString(file, certificate + gone));
        final PemFiles.Tls first = tls.get();
        assertSame(first, refuse(tls, cutOff + certificate + gone + "\n"));
        final PemFiles.Tls second = refuse(tls, added + certificate + cutOff);
        assertEquals(first.issuers().subList(0, 1), second.issuers());
        assertNotSame(first.context(), second.context());
    }

    private PemFiles.Tls refuse(final WatchedFiles<PemFiles.Tls> tls, final String text) throws IOException {
        Files.writeString(file, text);
        final Instant now = Instant.now();
        tls.poll(now, _ -> {});
        assertTrue(tls.poll(now, _ -> {}).getLast().contains(file + ": is not valid PEM"));
        return tls.get();
    }

    @Test
    void shouldNameTheFileAndItsDefect() throws IOException {
        Files.writeString(file, key + certificate.substring(0, 200));
        assertRefused("is not valid PEM");
        Files.writeString(file, key + certificate.replace("\nM", "\n?"));
        assertRefused("is not valid PEM");
        Files.writeString(file, key + block("CERTIFICATE", new byte[9]));
        assertRefused("certificate 1 is malformed");
        Files.writeString(file, key + certificate, StandardCharsets.UTF_16LE);
        assertRefused("line 1: is not text in UTF-8");
    }
}
