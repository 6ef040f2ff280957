package io.venation.security;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The search itself must find secrets. */
final class SecretsTest {
    @Test
    void shouldFindASecretInEachForm() {
        final byte[] secret = new byte[32];
        new Random(14).nextBytes(secret);
        Secrets.add(secret);
        for (int before = 0; before < 4; before++) {
            final byte[] output = new byte[before + secret.length + 5];
            System.arraycopy(secret, 0, output, before, secret.length);
            assertFound(output);
            assertFound(Base64.getEncoder().encode(output));
            assertFound(HexFormat.of().formatHex(output).getBytes());
            assertFound(Arrays.toString(output).getBytes());
            output[before + 16]++;
            Secrets.requireNone(output);
        }
    }

    @Test
    void shouldFindAKeyThatNoTestHasAdded(@TempDir final Path folder) throws IOException {
        final byte[] key = new KeyDirectory(folder.resolve("a/keys"), new char[0])
                .key()
                .privateKey()
                .getEncoded();
        Secrets.requireNone(key);
        Secrets.addKeysIn(folder);
        assertFound(key);
    }

    private static void assertFound(final byte[] output) {
        assertThrows(AssertionError.class, () -> Secrets.requireNone(output));
    }
}
