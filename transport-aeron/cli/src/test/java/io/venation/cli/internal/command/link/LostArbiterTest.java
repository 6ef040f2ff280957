package io.venation.cli.internal.command.link;

import static io.venation.cli.internal.command.link.JournalCommands.assertContains;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.cli.Forked;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.JournalDirectory;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.Watermark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs three sites with their defaults, and stops their etcd. */
@Timeout(420)
@Tag("slow")
final class LostArbiterTest {
    private static final String SAFE = "write --lines --acknowledge in-sync";

    @TempDir
    private Path folder;

    private final Map<String, String> addresses =
            Map.of("a", FreePort.findAddress(), "b", FreePort.findAddress(), "c", FreePort.findAddress());

    private JournalCommands at(final String path) {
        return new JournalCommands(folder.resolve(path));
    }

    private Forked start(final String site, final Etcd etcd) throws Exception {
        final String peers = addresses.keySet().stream()
                .filter(other -> !other.equals(site))
                .map(other -> " --peer " + addresses.get(other))
                .collect(Collectors.joining());
        return Forked.start(
                List.of(),
                Map.of(),
                ("link run --all-in " + Files.createDirectories(folder.resolve(site)) + " --listen "
                                + addresses.get(site) + peers + " --page 0 --arbiter " + etcd.url())
                        .split(" "));
    }

    private SiteState state(final String path) throws IOException {
        try (JournalControl control = JournalControl.open(folder.resolve(path))) {
            return control.state();
        }
    }

    private boolean hasSet(final String site, final int size) throws IOException {
        final SiteState state = state(site + "/orders");
        return state.members.size() == size && !Watermark.isAlone(state);
    }

    private void createStream(final Forked a, final Forked b, final Forked c) throws Exception {
        for (final Forked site : List.of(a, b, c)) {
            site.waitFor(() -> site.err().contains("until interrupted"));
        }
        at("a/orders").out("create");
        a.waitFor(() -> hasSet("a", 3));
    }

    @Test
    void shouldKeepAcknowledgingAfterACreationAndAfterAForcedPromotion() throws Exception {
        try (Etcd etcd = new Etcd(folder.resolve("etcd"), false);
                Forked a = start("a", etcd);
                Forked b = start("b", etcd);
                Forked c = start("c", etcd)) {
            createStream(a, b, c);
            etcd.stop();
            assertContains("is not created", at("a/prices").error("create")); // the site can still begin that
            a.waitFor(() -> a.err().contains("the arbiter cannot be used"));
            assertContains(
                    "is not created, because this site cannot use the arbiter",
                    at("a/rates").error("create"));
            assertFalse(JournalDirectory.hasJournal(folder.resolve("a/rates")));
            assertTrue(hasSet("a", 3), "the new stream has made the members seem silent");
            at("a/orders").write(SAFE, "one");

            a.process().destroyForcibly().waitFor();
            b.waitFor(() -> b.err().contains("the arbiter cannot be used"));
            at("b").out("promote --force --alone");
            at("b/orders").write(SAFE, "two");
            c.waitFor(() -> at("c/orders").out("read").equals("one\ntwo\n"));
            assertContains("is not created", at("b/stocks").error("create")); // takes longer than a silence
            assertTrue(Watermark.isAlone(state("b/orders")), "the set cannot acknowledge without the arbiter");
            at("b/orders").write(SAFE, "three");

            etcd.start();
            b.waitFor(() -> hasSet("b", 2));
            at("b/orders").write(SAFE, "four");
            assertFalse(c.err().contains("took the stream over"), c.err());
            c.waitFor(() -> at("c/orders").out("read").equals("one\ntwo\nthree\nfour\n"));
        }
    }

    @Test
    void shouldRefuseASwitchoverAndLaterAdmitANewDirectory() throws Exception {
        try (Etcd etcd = new Etcd(folder.resolve("etcd"), false);
                Forked a = start("a", etcd);
                Forked b = start("b", etcd)) {
            try (Forked c = start("c", etcd)) {
                createStream(a, b, c);
                etcd.stop();
                b.waitFor(() -> b.err().contains("the arbiter cannot be used"));
                assertContains("cannot use the arbiter", at("b").error("promote"));
                at("a/orders").write(SAFE, "one");
                c.process().destroyForcibly().waitFor();
            }
            Files.move(folder.resolve("c/orders"), folder.resolve("lost"));
            at("a/orders").write("write --lines --acknowledge durable", "two");
            try (Forked c = start("c", etcd)) {
                c.waitFor(() -> c.err().contains("orders: this site is a copy"));
                etcd.start();
                at("a/orders").write(SAFE, "three");
                c.waitFor(() -> state("c/orders").members != null
                        && state("c/orders").members.health().isMember());
                c.waitFor(() -> at("c/orders").out("read").equals("one\ntwo\nthree\n"));
            }
        }
    }
}
