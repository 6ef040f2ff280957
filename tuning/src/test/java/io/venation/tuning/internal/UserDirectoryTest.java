package io.venation.tuning.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UserDirectoryTest {
    @TempDir
    private Path home;

    @TempDir
    private Path account;

    private Path find(final Map<String, String> environment) {
        return UserDirectory.CONFIG.find("keys", "key", environment, account.toString());
    }

    @Test
    void shouldPreferHomeUnlessOnlyTheAccountHasTheData() throws IOException {
        final Map<String, String> environment = Map.of("HOME", home.toString());
        final Path preferred = home.resolve(".config/keys");
        final Path old = account.resolve(".config/keys");
        assertEquals(preferred, find(environment));
        Files.createDirectories(old);
        assertEquals(old, find(environment));
        Files.createDirectories(preferred);
        assertEquals(preferred, find(environment));
        Files.createFile(old.resolve("key"));
        assertEquals(old, find(environment));
        Files.createFile(preferred.resolve("key"));
        assertEquals(preferred, find(environment));
        assertEquals(Path.of("/base/keys"), find(Map.of("HOME", home.toString(), "XDG_CONFIG_HOME", "/base")));
    }

    @Test
    void shouldIgnoreMissingAndRelativeVariables() {
        assertEquals(account.resolve(".config/keys"), find(Map.of()));
        assertEquals(account.resolve(".config/keys"), find(Map.of("HOME", "a", "XDG_CONFIG_HOME", "b")));
    }

    @Test
    void shouldIgnoreAHomeThatCannotBeEntered() {
        assertEquals(account.resolve(".config/keys"), find(Map.of("HOME", "/dev/null")));
    }

    @Test
    void shouldKeepRootOutOfTheHomeOfAnotherUser() throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")));
        Files.setAttribute(home, "unix:uid", 1234);
        assertEquals(account.resolve(".config/keys"), find(Map.of("HOME", home.toString())));
    }
}
