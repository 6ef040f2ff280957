package io.venation.cli.internal.command.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies to file systems that lack a part of POSIX. */
final class ForeignTargetTest extends CopyFolder {
    private void mountExfat() throws Exception {
        mount("truncate -s 8M image; mkfs.exfat image; mount -t exfat-fuse -o loop image", "usb");
    }

    @Test
    void shouldKeepEntriesWhoseNamesChangeOnlyInCase() throws Exception {
        mountExfat();
        write("src/a.JPG", "src/trip/b", "src/trip/old");
        run(0, "", "replicate @src @usb/copy");
        sh("cd src; mv a.JPG a.jpg; rm trip/old; mv trip Trip");
        run(0, "", "replicate @src @usb/copy --delete");
        assertEquals("a.jpg trip/b", files("usb/copy").toLowerCase(Locale.ROOT));
    }

    @Test
    void shouldReportNamesThatTheTargetFoldsOrRefuses() throws Exception {
        mountExfat();
        write("src/A", "src/a", "src/D/x", "src/d/x", "src/e:f", "src/g?/x", "src/z");
        for (final String options : new String[] {"", " --incremental --delete"}) {
            run(3, "4 entries not copied", "replicate @src @usb/copy" + options);
            assertEquals("A D/x z", files("usb/copy"));
            assertEquals("src/A", Files.readString(folder.resolve("usb/copy/A")));
            assertEquals("src/D/x", Files.readString(folder.resolve("usb/copy/D/x")));
        }
    }

    @Test
    void shouldRestoreTheEntriesThatTheTargetTakes() throws Exception {
        mountExfat();
        write("src/A", "src/a", "src/e:f", "src/g?/x", "src/z");
        run(0, "", "snapshot create --store @store monday @src");
        final String result = run(3, "3 entries not copied", "snapshot restore --store @store monday @usb/copy --json")
                .out();
        assertTrue(result.contains("\"files\":2,\"complete\":false,\"failed_count\":3"), result);
        assertEquals("A z", files("usb/copy"));
    }

    @Test
    void shouldRestoreTheFilesAfterOneThatIsTooLarge() throws Exception {
        write("src/a", "src/z");
        sh("cd src; yes | head -c 5M >data; truncate -s 5M hole");
        run(0, "", "snapshot create --store @store monday @src");
        final CommandRun run = Forked.run(
                List.of("sh", "-c", "ulimit -f 4000; exec \"$@\"", "sh"),
                Map.of(),
                "snapshot",
                "restore",
                "--store",
                folder + "/store",
                "monday",
                folder + "/copy");
        assertEquals(3, run.exitCode(), run::toString);
        assertTrue(run.err().contains("2 entries not copied"), run::toString);
        assertEquals("a z", files("copy"));
        run(0, "", "snapshot restore --store @store monday @copy");
        sh("diff -r src copy");
    }

    @Test
    void shouldCopyAndRestoreToATargetThatRefusesModes() throws Exception {
        write("src/a", "src/d/b");
        sh("mkdir real; chmod -R u=rwX,go=rX src");
        mount("bindfs --chmod-deny --perms=a+rwX real", "share");
        for (int i = 0; i < 2; i++) {
            run(0, "mode or time of 4 entries", "replicate @src @share/copy");
        }
        run(0, "", "snapshot create --store @store monday @src");
        run(0, "mode or time of 3 entries", "snapshot restore --store @store monday @share/restored");
        sh("diff -r src real/copy; diff -r src real/restored");
    }

    @ParameterizedTest
    @ValueSource(strings = {"writes", "off"})
    void shouldCopyToACloudMount(final String cacheMode) throws Exception {
        write("src/d/a");
        sh("mkdir real; ln -s d src/link");
        mount("bindfs real", "probe"); // without FUSE, rclone would wait for a minute
        unmount();
        mount(
                "rclone mount --daemon --config /dev/null --cache-dir \"$PWD/cache\" --vfs-cache-mode " + cacheMode
                        + " \"$PWD/real\"",
                "cloud");
        run(3, "link: at the target: is a symbolic link", "replicate @src @cloud/copy");
        run(0, "", "replicate @src @cloud/copy --exclude=link --delete");
        assertEquals("d/a", files("cloud/copy"));
        sh("cmp src/d/a cloud/copy/d/a");
    }
}
