package io.venation.link.internal.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.link.internal.site.StreamList;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KeyTrustTest {
    @ParameterizedTest
    @CsvSource({
        "orders .streams, true, true",
        "orders prices .streams, true, false",
        "orders stocks .streams, false, false",
        ".streams, false, false"
    })
    void shouldExtendAPermissionForEachStreamToTheirList(
            final String group, final boolean mayRead, final boolean mayPromote, @TempDir final Path folder)
            throws IOException {
        final KeyDirectory keys = new KeyDirectory(folder.resolve("a"));
        keys.trust(
                "b",
                new KeyDirectory(folder.resolve("b")).key().id(),
                "127.0.0.1:1",
                "read:orders",
                "promote:orders",
                "read:prices");
        final KeyTrust trust = new KeyTrust(keys, () -> List.of(group.split(" ")));
        assertEquals(mayRead, trust.mayReadImplicitly("b", StreamList.NAME));
        assertEquals(mayPromote, trust.mayPromote("b", StreamList.NAME));
        assertEquals(
                List.of(false, false),
                List.of(trust.mayPromote("b", "stocks"), trust.mayReadImplicitly("c", StreamList.NAME)));
    }
}
