package io.venation.tuning;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProfileTest {
    @TempDir
    private Path folder;

    private String file(final String text) throws IOException {
        return Files.writeString(folder.resolve("profile"), text).toString();
    }

    private static String refusal(final String name) {
        return assertThrows(IllegalArgumentException.class, () -> Profile.named(name))
                .getMessage();
    }

    @Test
    void shouldReadAProfileAsPeopleTypeIt() throws IOException {
        final Profile profile =
                Profile.named(file("\uFEFFipc.term=4M #small\r\nidle = \"Sleep\"\r\nloopback.term=1 MiB"));
        assertEquals(4 << 20, profile.ipcTermLength());
        assertEquals(1 << 20, profile.loopbackTermLength());
        assertEquals(Profile.Idle.SLEEP, profile.idle());
    }

    @Test
    void shouldTakeOmittedValuesFromTheDefault() throws IOException {
        final Profile profile = Profile.named(file("ipc.term = 512k \nthreads=shared-network\nbatch=3"));
        assertEquals(512 << 10, profile.ipcTermLength());
        assertEquals(Profile.Threads.SHARED_NETWORK, profile.threads());
        assertEquals(3, profile.batch());
        assertEquals(4 << 20, profile.loopbackTermLength());
        assertEquals(62_400, profile.loopbackMtu());
        assertEquals(Profile.Idle.BACKOFF, profile.idle());
    }

    @Test
    void shouldReportAllWrongEntriesAtOnce() throws IOException {
        final String file = file("batch=17\nidle=\nipc.term=4g\nloopback.mtu=1000\nloopback.term=m\nterm=1m");
        assertEquals(
                List.of(
                        "profile " + file + ": line 1: batch=17: must be 1..16",
                        "line 2: idle=: must be one of backoff, sleep, yield, spin",
                        "line 3: ipc.term=4g: must be a power of two from 524288 to 1073741824",
                        "line 4: loopback.mtu=1000: must be a multiple of 32 from 256 to 65472",
                        "line 5: loopback.term=m: must be a power of two from 524288 to 1073741824",
                        "line 6: term: must be one of ipc.term, loopback.term, loopback.mtu, batch, idle, threads"),
                List.of(refusal(file).split("; ")));
    }

    @Test
    void shouldRefuseFilesThatAreNoProfile() throws IOException {
        assertTrue(refusal("no-such-profile").endsWith("venation tune ipc --name no-such-profile"));
        assertTrue(refusal(file("idle=\\u12")).contains("line 1: idle=\\u12: has an invalid escape"));
        for (final String name : List.of(folder.toString(), "/dev/zero", "a\0b")) {
            assertTrue(refusal(name).startsWith("profile " + name + " "), refusal(name));
        }
    }

    @Test
    void shouldKeepTheCurrentProfileIfItsFileDisappears() throws IOException {
        System.setProperty(Profile.PROPERTY, file("batch=2"));
        try {
            assertEquals(2, Profile.current().batch());
            Files.delete(folder.resolve("profile"));
            assertEquals(2, Profile.current().batch());
        } finally {
            System.clearProperty(Profile.PROPERTY);
        }
        assertEquals(16, Profile.current().batch());
    }

    @Test
    void shouldGiveAReasonForEachShippedValue() throws IOException {
        for (final String name : Profile.SHIPPED) {
            Profile.named(name);
            try (InputStream in = Profile.class.getResourceAsStream(name + ".properties")) {
                String before = "";
                for (final String line : new String(in.readAllBytes()).split("\n")) {
                    assertTrue(line.isEmpty() || line.startsWith("#") || before.startsWith("# "), name + ": " + line);
                    before = line;
                }
            }
        }
    }
}
