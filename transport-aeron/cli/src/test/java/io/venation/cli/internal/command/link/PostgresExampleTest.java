package io.venation.cli.internal.command.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.aeron.FreePort;
import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.kafka.MavenJars;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

/** Runs the example with Debian's PostgreSQL and Debezium, and kills its processes while rows are committed. */
@Tag("long")
@Timeout(1_800)
final class PostgresExampleTest {
    private static final int ROWS_PER_STEP = 500;

    private final String port = Integer.toString(FreePort.find());
    private Path folder;
    private Path programs;
    private int rowCount;

    /** PostgreSQL refuses to run as root. */
    private void run(final String program, final String... arguments) throws Exception {
        final List<String> command = new ArrayList<>(
                System.getProperty("user.name").equals("root") ? List.of("runuser", "-u", "nobody", "--") : List.of());
        command.add(programs.resolve(program).toString());
        try (Forked forked = Forked.startJvm(
                command, Map.of("PGHOST", "127.0.0.1", "PGPORT", port, "PGUSER", "postgres"), arguments)) {
            final CommandRun run = forked.outcome();
            assertEquals(0, run.exitCode(), run::toString);
        }
    }

    private void insert() throws Exception {
        run("psql", "-c", "insert into orders (item) select 'tea' from generate_series(1, " + ROWS_PER_STEP + ")");
        rowCount += ROWS_PER_STEP;
    }

    private String copy(final String name, final ProxiedSites sites) throws IOException {
        final String text = Files.readString(ProxiedSites.EXAMPLE.resolve(name))
                .replace("127.0.0.1:9092", sites.address)
                .replace("127.0.0.1:8083", FreePort.findAddress())
                .replace("=5432", "=" + port)
                .replace("=connect.offsets", "=" + folder.resolve("connect.offsets"));
        return Files.writeString(folder.resolve(name), text).toString();
    }

    private Forked connect(final Path jars, final ProxiedSites sites) throws IOException {
        return Forked.startJvm(
                MavenJars.java(jars),
                Map.of(),
                "org.apache.kafka.connect.cli.ConnectStandalone",
                copy("connect.properties", sites),
                copy("orders.properties", sites));
    }

    private static Set<Object> ids(final JournalCommands journal) throws IOException {
        final Set<Object> ids = new HashSet<>();
        for (final String line : journal.out("read").lines().toList()) {
            ids.add(((Map<?, ?>) JSON.std.mapFrom(line).get("after")).get("id"));
        }
        return ids;
    }

    private void awaitRows(final Forked connect, final JournalCommands journal) throws Exception {
        connect.waitFor(() -> ids(journal).size() >= rowCount);
        assertEquals(IntStream.rangeClosed(1, rowCount).boxed().collect(Collectors.toSet()), ids(journal));
    }

    @Test
    void shouldLoseNoCommittedRow(@TempDir final Path directory) throws Exception {
        folder = Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
        try (Stream<Path> versions = Files.list(Path.of("/usr/lib/postgresql"))) {
            programs = versions.max(Comparator.naturalOrder()).orElseThrow().resolve("bin");
        }
        final Path jars = MavenJars.of(ProxiedSites.EXAMPLE.resolve("pom.xml"), folder);
        final Path home = Files.setPosixFilePermissions(
                Files.createDirectory(folder.resolve("postgres")), PosixFilePermissions.fromString("rwxrwxrwx"));
        final String data = "--pgdata=" + home.resolve("data");
        run("initdb", "--no-sync", "--auth=trust", "--username=postgres", data);
        run(
                "pg_ctl",
                data,
                "--log=" + home.resolve("log"),
                "-o",
                "-c wal_level=logical -c listen_addresses=127.0.0.1 -k " + home,
                "start");
        try (ProxiedSites sites = new ProxiedSites()) {
            run("psql", "-c", "create table orders (id serial primary key, item text)");
            sites.start(folder, "shop.public.orders");
            insert();
            try (Forked connect = connect(jars, sites)) {
                awaitRows(connect, sites.journals.getLast());
                insert();
                sites.kill(0);
                insert();
                sites.start(0);
                awaitRows(connect, sites.journals.getLast());
                assertEquals(
                        rowCount,
                        sites.journals.getLast().out("read").lines().count(),
                        "only a kill of Connect repeats rows");
                sites.kill(1);
                insert(); // it reaches at most the original, and Connect is killed before the acknowledgement
            }
            sites.kill(0);
            sites.start(1);
            sites.promote(" --force --alone");
            try (Forked connect = connect(jars, sites)) {
                insert();
                awaitRows(connect, sites.journals.getLast());
                sites.start(0);
                sites.awaitCopy();
                insert();
                sites.failOver();
                insert();
                awaitRows(connect, sites.journals.getFirst());
                awaitRows(connect, sites.journals.getLast());
            }
        } finally {
            run("pg_ctl", data, "--mode=immediate", "stop");
        }
    }
}
