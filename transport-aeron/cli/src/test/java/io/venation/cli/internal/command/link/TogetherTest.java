package io.venation.cli.internal.command.link;

import static io.venation.cli.internal.command.link.JournalCommands.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.journal.JournalControl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs two sites with {@code --together} and without an arbiter. */
@Timeout(180)
@Tag("slow")
final class TogetherTest {
    private static final String SAFE = "write --lines --acknowledge in-sync";

    @TempDir
    private Path folder;

    private final Map<String, String> addresses = Map.of("a", FreePort.findAddress(), "b", FreePort.findAddress());

    private JournalCommands at(final String path) {
        return new JournalCommands(folder.resolve(path));
    }

    private Forked start(final String site) throws Exception {
        return Forked.start(
                List.of(),
                Map.of(),
                ("link run --together --rewind --page 0 --all-in " + Files.createDirectories(folder.resolve(site))
                                + " --listen " + addresses.get(site) + " --peer "
                                + addresses.get(site.equals("a") ? "b" : "a"))
                        .split(" "));
    }

    private boolean all(final Predicate<JournalControl> condition, final String... paths) {
        return Stream.of(paths).allMatch(path -> {
            try (JournalControl control = JournalControl.open(folder.resolve(path))) {
                return condition.test(control);
            } catch (final IOException _) {
                return false;
            }
        });
    }

    private boolean lead(final String... paths) {
        return all(control -> control.state().isWritable(), paths);
    }

    private static void kill(final Forked site) throws InterruptedException {
        site.process().destroyForcibly().waitFor();
    }

    @Test
    void shouldCreateMoveAndDeleteStreamsAtAllSites() throws Exception {
        try (Forked b = start("b")) {
            try (Forked a = start("a")) {
                a.waitFor(() -> a.err().contains("until interrupted") && b.err().contains("until interrupted"));
                for (final String stream : List.of("a/orders", "a/prices")) {
                    at(stream).out("create");
                    at(stream).write(SAFE, "one");
                }
                assertEquals("one\n", at("b/prices").out("read"));
                assertContains("delete it at its original", at("b/prices").error("delete --yes"));
                assertContains("this site is a copy", at("b/stocks").error("create"));
                assertFalse(Files.exists(folder.resolve("b/stocks")));
                assertContains("venation link list", at("a").error("status"));
                assertContains("contains streams", at("a").error("rewind"));
                assertContains("is the list", at("a/.streams").error("delete --yes"));

                at("b/orders").out("promote");
                b.waitFor(() -> lead("b/prices"));
                assertContains("prices: this site is", at("a").out("promote"));
                kill(a);
            }
            at("b").out("promote --force --alone");
            at("b/prices").out("delete --yes");
            at("b/prices").out("create");
            at("b/prices").write(SAFE, "new");
            try (Forked a = start("a")) {
                a.waitFor(() -> a.err().contains("deleted the stream"));
                at("b/prices").write("write --lines --acknowledge replicated=1", "newer");
                assertEquals("new\nnewer\n", at("a/prices").out("read"));
                at("b/orders").out("delete --yes");
                a.waitFor(() -> !Files.exists(folder.resolve("a/orders")));
                assertFalse(Files.exists(folder.resolve("b/orders")));
            }
        }
    }

    @Test
    void shouldNameAStreamThatTheOriginalHasLostAndGotBack() throws Exception {
        try (Forked b = start("b")) {
            try (Forked a = start("a")) {
                a.waitFor(() -> a.err().contains("until interrupted") && b.err().contains("until interrupted"));
                at("a/orders").out("create");
                at("a/orders").write(SAFE, "one");
            }
            Files.move(folder.resolve("a/orders"), folder.resolve("lost"));
            try (Forked a = start("a")) {
                a.waitFor(() -> a.err().contains("venation link promote --force " + folder.resolve("a/orders")));
                at("a/orders").out("promote --force");
                at("a/orders").write(SAFE, "two");
                assertEquals("one\ntwo\n", at("b/orders").out("read"));
            }
        }
    }

    /** The other site has the name that would win if both wanted to begin. */
    @Test
    void shouldBeginTheListAtTheSiteThatHasAStream() throws Exception {
        final String own = addresses.get("a").compareTo(addresses.get("b")) > 0 ? "a" : "b";
        final String other = own.equals("a") ? "b" : "a";
        at(own + "/orders").write("write --lines", "one");
        try (Forked first = start(own)) {
            first.waitFor(() -> first.err().contains("has not answered yet"));
            try (Forked second = start(other)) {
                second.waitFor(() -> all(control -> control.durable() > 0, other + "/orders"));
                assertTrue(lead(own + "/.streams", own + "/orders"), second.err());
            }
        }
    }

    @Test
    void shouldGatherExistingStreamsAndVoidTheDeletionOfAReplacedOriginal() throws Exception {
        at("a/orders").write("write --lines", "one");
        at("b/prices").write("write --lines", "one");
        final String owner;
        try (Forked a = start("a");
                Forked b = start("b")) {
            a.waitFor(() -> lead("a/orders", "a/prices") || lead("b/orders", "b/prices"));
            owner = lead("a/orders") ? "a" : "b";
            at(owner + "/orders").write(SAFE, "two");
            at(owner + "/prices").write(SAFE, "two");
            kill(a);
            kill(b);
        }
        final String successor = owner.equals("a") ? "b" : "a";
        try (JournalControl orders = JournalControl.open(folder.resolve(owner + "/orders"))) {
            at(owner + "/.streams")
                    .write(
                            "write --acknowledge durable",
                            "1 delete " + orders.header().streamId() + " orders");
        }
        try (Forked former = start(owner)) {
            former.waitFor(() -> former.err().contains("until interrupted"));
            at(successor + "/orders").out("promote --force");
        }
        try (Forked former = start(owner);
                Forked next = start(successor)) {
            next.waitFor(() -> lead(successor + "/prices"));
            at(successor + "/orders").write(SAFE, "three");
            assertEquals("one\ntwo\nthree\n", at(owner + "/orders").out("read"));
            assertContains("1 delete ", at(owner + "/.streams/tail-1").out("read"));
            assertFalse(former.err().contains("deleted the stream"), former.err());
        }
    }

    @Test
    void shouldNeedOneParent() {
        final CommandRun run = CommandRun.of("link", "run", folder.toString(), "--together");
        assertEquals(2, run.exitCode(), run::toString);
        assertContains("needs --all-in", run.err());
    }
}
