package io.venation.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Removes each permission that a store needs. */
class StorePermissionTest {
    private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));
    /** Removes the capabilities with which root ignores permission bits. Other users have none. */
    private static final List<String> WITHOUT_PRIVILEGE =
            List.of("setpriv", "--bounding-set", "-dac_override,-dac_read_search");

    @TempDir
    Path folder;

    @Test
    void shouldNameWhatItMayNotTouchAndLoseNothing() throws Exception {
        if (IS_ROOT) {
            final List<String> command = new ArrayList<>(WITHOUT_PRIVILEGE);
            final ProcessBuilder child = KilledProcessTest.java(LostPermission.class, folder.toString());
            command.addAll(child.command());
            assertEquals(0, child.command(command).start().waitFor());
        } else {
            LostPermission.main(new String[] {folder.toString()});
        }
    }
}
