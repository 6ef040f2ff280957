package io.venation.cli.internal.command.machine;

import io.venation.file.internal.Failures;
import io.venation.host.NodeDirectory;
import io.venation.internal.PrivateFiles;
import io.venation.store.internal.StoreLock;
import io.venation.tuning.internal.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Checks for {@code venation doctor} whether other users can enter the directory of a store, a journal or a node. */
public final class PrivacyCheck {
    private static final String NAME = "private data";
    private static final int MODE_MASK = 07777;
    /** Shows that the owner shares a directory with its group on purpose. */
    private static final int SETGID = 02000;

    private static final int GROUP_ENTERS = 010;
    private static final int OTHERS_ENTER = 01;

    private PrivacyCheck() {}

    /** Returns a finding for each of the directories that contains a store, a journal or a node. */
    public static List<Finding> run(final List<Path> directories) {
        return directories.stream()
                .map(Path::toAbsolutePath)
                .distinct()
                .filter(PrivacyCheck::hasData)
                .map(PrivacyCheck::check)
                .toList();
    }

    private static boolean hasData(final Path directory) {
        return Files.exists(directory.resolve(StoreLock.NAME))
                || (Files.exists(directory.resolve(PrivateFiles.LOCK))
                        && Files.isDirectory(NodeDirectory.keysIn(directory)));
    }

    private static Finding check(final Path directory) {
        try {
            final int mode = (int) Files.getAttribute(directory, "unix:mode") & MODE_MASK;
            final String evidence = directory + " has mode " + Integer.toOctalString(mode);
            final boolean isShared = (mode & SETGID) != 0 && (mode & GROUP_ENTERS) != 0;
            if ((mode & (isShared ? OTHERS_ENTER : GROUP_ENTERS | OTHERS_ENTER)) == 0) {
                return Finding.ok(NAME, evidence + (isShared ? ", shared with its group" : ""));
            }
            if (PrivateFiles.isForAllUsers(directory)) {
                return Finding.warning(
                        NAME, evidence, "Other users can add files. Move the data to a directory of its own.", null);
            }
            return Finding.warning(
                    NAME,
                    evidence,
                    "Other users may be able to read all its data, including copies of private files.",
                    "chmod " + (isShared ? "o=" : "go=") + " '"
                            + directory.toString().replace("'", "'\\''") + "'");
        } catch (final IOException e) {
            return Finding.warning(
                    NAME,
                    "not checked: " + directory + ": " + Failures.reason(e),
                    "Run this command as its owner.",
                    null);
        }
    }
}
