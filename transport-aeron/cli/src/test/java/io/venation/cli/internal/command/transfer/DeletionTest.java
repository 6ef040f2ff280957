package io.venation.cli.internal.command.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.file.internal.FileState;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the checks and limits of {@code --delete}. */
final class DeletionTest extends CopyFolder {
    private static final String INSIST = "insist with --force-delete";

    @Test
    void shouldRefuseATargetThatHasADirectoryWithTheNameOfTheSource() throws Exception {
        write("photos/a", "disk/photos/a", "disk/mail", "other/photos/a");
        final FileState before = FileState.of(folder.resolve("disk"));
        run(1, INSIST, "replicate --delete @photos @disk --dry-run");
        run(1, INSIST, "replicate --delete @photos @disk");
        assertEquals(before, FileState.of(folder.resolve("disk")));
        run(0, "", "replicate @photos @disk");
        run(1, INSIST, "replicate --delete @photos @disk");
        assertEquals("a mail photos/a", files("disk"));
        run(2, "needs --delete", "replicate --force-delete @photos @disk");
        run(0, "", "replicate --delete --force-delete @photos @disk");
        run(0, "", "replicate --delete @photos/ @other");
        assertEquals("a a", files("disk") + " " + files("other"));
    }

    @Test
    void shouldDeleteADirectoryOfThatNameThatCameFromTheSource() throws Exception {
        write("photos/a", "photos/photos/b", "disk/photos/old");
        run(0, "", "replicate --delete @photos @disk");
        sh("rm -r photos/photos");
        run(0, "", "replicate @photos @disk");
        run(0, "", "replicate --delete @photos @disk");
        assertEquals("a", files("disk"));
    }

    @Test
    void shouldRefuseAnEmptySourceOnlyOnAnotherFileSystem() throws Exception {
        write("src/a");
        run(0, "", "replicate @src @copy");
        sh("rm -r src; mkdir src");
        run(0, "", "replicate @src @copy --delete");
        assertEquals("", files("copy"));

        mount("mount -t tmpfs disk", "src");
        write("src/a");
        run(0, "", "replicate @src @copy");
        unmount();
        run(0, "", "replicate @src @copy");
        run(1, INSIST, "replicate @src @copy --delete");
        assertEquals("a", files("copy"));
        run(0, "", "replicate @src @copy --delete --force-delete");
        assertEquals("", files("copy"));
    }

    @Test
    void shouldRefuseAnEmptySourceIfTheIndexIsDamaged() throws Exception {
        write("src/a");
        replicateWithOwnIndex(0, "--delete");
        sh("rm src/a; printf XXXX | dd of=$(echo cache/venation/copies/.*-index) bs=1 seek=20 conv=notrunc");
        assertTrue(replicateWithOwnIndex(1, "--delete").contains(INSIST));
        replicateWithOwnIndex(0, "--incremental"); // writes a new index
        assertTrue(replicateWithOwnIndex(1, "--delete").contains("was damaged"));
        assertEquals("a", files("copy"));
    }

    private String replicateWithOwnIndex(final int exitCode, final String option) throws Exception {
        final CommandRun run = Forked.run(
                List.of(),
                Map.of("XDG_CACHE_HOME", folder + "/cache"),
                "replicate",
                folder + "/src",
                folder + "/copy",
                option);
        assertEquals(exitCode, run.exitCode(), run::toString);
        return run.err();
    }

    @Test
    void shouldKnowASourceByTheNameOfItsSymbolicLink() throws Exception {
        write("real/a", "disk/photos/a", "disk/mail");
        sh("ln -s real photos");
        run(1, INSIST, "replicate --delete @photos @disk");
        assertEquals("mail photos/a", files("disk"));
    }

    @Test
    void shouldTakeAMountPointWithOnlyExcludedEntriesAsEmpty() throws Exception {
        write("src/.keep");
        mount("mount -t tmpfs disk", "src");
        write("src/a");
        run(0, "", "replicate @src @copy --exclude=.keep");
        unmount();
        run(1, INSIST, "replicate @src @copy --exclude=.keep --delete");
        assertEquals("a", files("copy"));
    }

    @Test
    void shouldRefuseASourceWithAMountFromInsideTheTarget() throws Exception {
        write("vol/data/a", "src/b");
        mount("mount --bind vol/data", "src/sub");
        run(1, "or a part of it", "replicate @src @vol --delete-before");
        run(1, "or a part of it", "replicate @src @vol --delete --one-file-system");
        assertEquals("data/a", files("vol"));
        run(0, "", "replicate @src @vol --delete --exclude=/sub --exclude=/data");
        assertEquals("b data/a", files("vol"));
    }

    @Test
    void shouldRefuseASourceWithAFileThatIsMountedFromTheTarget() throws Exception {
        write("vol/a", "src/b");
        mount("mount --bind vol/a", "src/b");
        run(1, "or a part of it", "replicate @src @vol --delete");
    }

    @Test
    void shouldRefuseASourceThatIsMountedFromInsideTheTarget() throws Exception {
        write("vol/my app/data/a", "volume/old");
        mount("mount --bind 'vol/my app'", "in");
        run(1, "contains SOURCE", "replicate @in/data @vol --delete");
        assertEquals("my app/data/a", files("vol"));
        run(0, "", "replicate @in/data @volume --delete");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--delete", "--delete-before"})
    void shouldStopAtTheLimit(final String option) throws Exception {
        write("src/new", "copy/a", "copy/b", "copy/c");
        final String line = "replicate @src @copy " + option + " --max-delete=";
        run(2, "0 or more", line + -1);
        final String errors = run(3, "not deleted: at the target: --max-delete leaves 3 surplus entries", line + 0)
                .err();
        assertFalse(errors.contains("not copied") || errors.contains("--exclude"), errors);
        assertEquals("a b c new", files("copy"));
        run(3, "leaves 1 surplus entry", line + "2 --dry-run");
        run(3, "leaves 1 surplus entry", line + 2);
        run(0, "", line + 1);
        assertEquals("new", files("copy"));
    }

    @Test
    void shouldPreviewACopyOnlyIfTheDeletionMakesWayForIt() throws Exception {
        write("src/d", "copy/d/e/1", "copy/d/2");
        final String line = "replicate @src @copy --dry-run ";
        for (final String options : List.of("--delete --max-delete=2", "--delete --exclude=1", "--incremental")) {
            assertFalse(run(3, "1 entry not copied", line + options).out().contains("copy d"), options);
        }
        assertTrue(run(0, "", line + "--delete --max-delete=3").out().contains("copy d\n"));
        sh("ln -sf other src/d");
        assertFalse(run(3, "not copied: d: ", line.strip()).out().contains("copy d"));
    }

    @Test
    void shouldMakeRoomOnAFullTarget() throws Exception {
        mount("mount -t tmpfs -o size=1m disk", "disk");
        sh("mkdir src disk/copy; head -c 600K /dev/urandom >src/new; head -c 1M /dev/zero >disk/copy/old");
        run(1, "add --delete-before", "replicate @src @disk/copy --delete");
        assertEquals("old", files("disk/copy"));
        run(0, "", "replicate @src @disk/copy --delete-before");
        sh("diff -r src disk/copy");
    }

    @Test
    void shouldDeleteNothingFirstIfTheSourceCannotBeListed() throws Exception {
        write("src/.venation-mine", "copy/old");
        run(3, "removes nothing", "replicate @src @copy --delete-before");
        assertEquals("old", files("copy"));
    }

    @Test
    void shouldDeleteNothingAfterAFailedWrite() throws Exception {
        write("src/busy", "copy/busy", "copy/old");
        sh("touch other");
        mount("mount --bind other", "copy/busy");
        run(3, "an entry could not be written", "replicate @src @copy --delete");
        assertEquals("busy old", files("copy"));
    }

    @Test
    void shouldReportADirectoryThatStays() throws Exception {
        write("src/a", "copy/logs/a.log", "copy/logs/b");
        run(0, "logs: is not deleted", "replicate @src @copy --delete --exclude=*.log");
        assertEquals("a logs/a.log", files("copy"));
    }

    @Test
    void shouldNotDeleteInAMountOfTheSameFileSystem() throws Exception {
        write("src/a", "other/b", "copy/gone/old");
        mount("mount --bind other", "copy/gone/mount");
        run(0, "gone/mount: is a mount point", "replicate @src @copy --delete");
        assertEquals("a gone/mount/b", files("copy"));
    }
}
