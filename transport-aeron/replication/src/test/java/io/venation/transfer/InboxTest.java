package io.venation.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.SmallProfile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that each source has its own name in a shared inbox, and that only the first source of a name can update it.
 */
@SmallProfile
final class InboxTest {
    @TempDir
    private Path folder;

    private Path inbox;
    private TestLink link;

    @BeforeEach
    void open() throws IOException {
        inbox = folder.resolve("inbox");
        link = new TestLink(TestLink.Channel.IPC, inbox).asInbox();
    }

    @AfterEach
    void close() throws IOException {
        TreeRoundTripTest.assertNoTemporary(inbox);
        link.close();
    }

    private Path site(final String path, final String text) throws IOException {
        final Path site = Files.createDirectories(folder.resolve(path));
        Files.writeString(site.resolve("index.html"), text);
        return site;
    }

    @Test
    void shouldKeepSourcesApart() throws Exception {
        final Path one = site("siteA", "one");
        final Path two = site("siteB", "two");
        Files.setAttribute(one, "unix:mode", 0555);
        assertNull(link.send(one).failure());
        assertNull(link.send(two).failure());
        assertNull(link.send(two.resolve("index.html")).failure());
        TreeComparison.assertSame(one, inbox.resolve("siteA"), "siteA");
        TreeComparison.assertSame(two, inbox.resolve("siteB"), "siteB");
        assertEquals("two", Files.readString(inbox.resolve("index.html")));
    }

    @Test
    void shouldUpdateOnlyFromTheSameSource() throws Exception {
        final Path first = site("here/site", "first");
        final Path second = site("there/site", "second");
        assertNull(link.send(first).failure());
        assertRefused(link.send(second), "--as NAME");
        assertEquals("first", Files.readString(inbox.resolve("site/index.html")));

        Files.writeString(first.resolve("index.html"), "updated");
        assertNull(link.send(first).failure());
        assertEquals("updated", Files.readString(inbox.resolve("site/index.html")));

        assertNull(link.send(second, "other", false).failure());
        assertEquals("second", Files.readString(inbox.resolve("other/index.html")));
        assertNull(link.send(second, "site", true).failure());
        assertEquals("second", Files.readString(inbox.resolve("site/index.html")));
        assertRefused(link.send(first), "--overwrite");
    }

    @Test
    void shouldReplaceAFileOnlyFromTheSameSource() throws Exception {
        final Path first = site("here", "first").resolve("index.html");
        final Path second = site("there", "second").resolve("index.html");
        Files.setAttribute(first, "unix:mode", 0444);
        assertNull(link.send(first).failure());
        assertRefused(link.send(second), "index.html is there already");
        assertNull(link.send(first).failure());
        assertEquals("first", Files.readString(inbox.resolve("index.html")));
        assertNull(link.send(second, "index.html", true).failure());
        assertEquals("second", Files.readString(inbox.resolve("index.html")));
    }

    /** Neither name exists when the transfers begin. */
    @Test
    void shouldKeepTheFirstOfTwoFilesThatComeAtTheSameTime() throws Exception {
        final Path first = folder.resolve("here");
        final Path second = folder.resolve("there");
        for (final Path directory : new Path[] {first, second}) {
            Files.createDirectory(directory);
            new TestTree(directory.toString().length()).fill(directory.resolve("file"), 2_000_000);
        }
        try (SendAgent one = link.sender(first.resolve("file"));
                SendAgent two = link.sender(second.resolve("file"))) {
            Turns.until(() -> one.sentBytes() > 0, one, link.receiver);
            Turns.until(() -> two.sentBytes() > 0, two, link.receiver);
            assertFalse(Files.exists(inbox.resolve("file")));
            Turns.until(() -> one.summary() != null, one, link.receiver);
            Turns.until(() -> two.summary() != null, two, link.receiver);
            assertNull(one.summary().failure());
            assertRefused(two.summary(), "file is there already");
        }
        assertEquals(-1, Files.mismatch(first.resolve("file"), inbox.resolve("file")));
    }

    /** The directory of the first one is still empty when the second one begins. */
    @Test
    void shouldKeepTheFirstOfTwoDirectoriesThatComeAtTheSameTime() throws Exception {
        final Path first = site("here/site", "first");
        final Path second = site("there/site", "second");
        try (SendAgent one = link.sender(first)) {
            Turns.until(() -> Files.exists(inbox.resolve("site")), one, link.receiver);
            assertRefused(link.send(second), "site is there already");
            Turns.until(() -> one.summary() != null, one, link.receiver);
            assertNull(one.summary().failure());
        }
        assertEquals("first", Files.readString(inbox.resolve("site/index.html")));
    }

    /** Each directory needs an fsync. The receiver must serve other senders in between. */
    @Test
    @Tag("nightly")
    void shouldFinishTheDirectoriesInSeveralTurns() throws Exception {
        final Path site = site("site", "many");
        for (int i = 0; i < 100; i++) {
            Files.setLastModifiedTime(Files.createDirectory(site.resolve("d" + i)), FileTime.fromMillis(1_000));
        }
        final Set<Long> counts = new HashSet<>();
        try (SendAgent sender = link.sender(site)) {
            Turns.until(
                    () -> sender.summary() != null,
                    sender,
                    link.receiver,
                    Turns.of(() -> counts.add(IntStream.range(0, 100)
                            .filter(i -> inbox.resolve("site/d" + i).toFile().lastModified() == 1_000)
                            .count())));
            assertNull(sender.summary().failure());
        }
        assertTrue(counts.size() > 2 && counts.contains(100L), counts::toString);
    }

    /** The owner of the directory has created the file, so its source is unknown. */
    @Test
    void shouldNotReplaceWhatWasNotSent() throws Exception {
        Files.createDirectories(inbox);
        Files.writeString(inbox.resolve("notes"), "mine");
        final Path notes = Files.writeString(folder.resolve("notes"), "theirs");
        assertRefused(link.send(notes), "notes is there already");
        assertEquals("mine", Files.readString(inbox.resolve("notes")));

        final Path site = site("site", "theirs");
        Files.createDirectory(inbox.resolve("site"));
        assertNull(link.send(site).failure(), "nothing is in it that could be lost");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "..", "a/b", "/", "/tmp", "a\0", ".venation-0"})
    void shouldRefuseANameThatIsNone(final String name) throws Exception {
        Files.createDirectories(inbox.resolve("a"));
        assertRefused(link.send(site("site", "x"), name, true), "send with --as NAME");
    }

    @Test
    void shouldNotFollowALinkOfTheSameName() throws Exception {
        final Path outside = Files.createDirectory(folder.resolve("outside"));
        Files.createDirectories(inbox);
        Files.createSymbolicLink(inbox.resolve("site"), outside);
        final Path site = site("site", "x");
        assertRefused(link.send(site), "site is there already");
        assertNull(link.send(site, "site", true).failure());
        assertTrue(Files.isDirectory(inbox.resolve("site"), LinkOption.NOFOLLOW_LINKS));
        try (var left = Files.list(outside)) {
            assertEquals(0, left.count());
        }
    }

    private static void assertRefused(final TransferSummary summary, final String reason) {
        assertTrue(summary.failure() != null && summary.failure().contains(reason), summary.failure());
        assertEquals(1, summary.failure().lines().count());
    }
}
