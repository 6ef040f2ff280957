package io.venation.bench.internal.commit;

import io.venation.bench.internal.wan.EmulatedLine;
import io.venation.bench.internal.wan.EmulatedLine.Command;
import io.venation.bench.internal.wan.EmulatedLine.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Runs PostgreSQL at one site of a line, and its synchronous standby at the other, over TLS. All other settings are its defaults. */
final class Postgres {
    static final String USER = "bench";
    static final String PASSWORD_FILE = "postgres/password";
    static final String MISSING =
            "PostgreSQL is missing, so there is no comparison. Install it: apt install postgresql";

    private static final Path DEBIAN = Path.of("/usr/lib/postgresql");
    /** PostgreSQL refuses to run as root. This is the user and the group {@code nobody}. */
    private static final int NOBODY = 65_534;

    private final EmulatedLine line;
    private final Path programs;
    private final Path home;
    private final boolean isRoot;

    private Postgres(final EmulatedLine line, final Path programs, final Path home) throws IOException {
        this.line = line;
        this.programs = programs;
        this.home = home;
        isRoot = Files.getAttribute(home, "unix:uid").equals(0);
    }

    /** Returns the folder of the server's programs: Debian's newest, or one on the search path. Returns null if there is none. */
    static Path find() throws IOException {
        final List<Path> folders = new ArrayList<>();
        if (Files.isDirectory(DEBIAN)) {
            try (Stream<Path> versions = Files.list(DEBIAN)) {
                versions.sorted(Comparator.reverseOrder()).forEach(version -> folders.add(version.resolve("bin")));
            }
        }
        Stream.of(System.getenv().getOrDefault("PATH", "").split(":"))
                .map(Path::of)
                .forEach(folders::add);
        return folders.stream()
                .filter(folder -> Stream.of("postgres", "initdb", "pg_basebackup")
                        .allMatch(name -> Files.isExecutable(folder.resolve(name))))
                .filter(_ -> EmulatedLine.isCommand("setpriv") && EmulatedLine.isCommand("openssl"))
                .findFirst()
                .orElse(null);
    }

    /** Starts both servers, which end with the line. Returns the version. */
    static String start(
            final EmulatedLine line, final Path programs, final Path folder, final int port, final int standbyPort)
            throws IOException, InterruptedException {
        final Postgres postgres = new Postgres(line, programs, Files.createDirectory(folder.resolve("postgres")));
        final String password = UUID.randomUUID().toString();
        postgres.own(postgres.home, "rwx------");
        postgres.own(Files.writeString(folder.resolve(PASSWORD_FILE), password), "rw-------");
        postgres.own(
                Files.writeString(postgres.home.resolve("passfile"), "*:*:*:" + USER + ":" + password), "rw-------");
        if (postgres.isRoot) {
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
        }
        postgres.startPrimary(port);
        postgres.startStandby(port, standbyPort);
        return postgres.start(Site.A, "postgres", "--version").output().strip();
    }

    private void own(final Path path, final String permissions) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
        if (isRoot) {
            Files.setAttribute(path, "unix:uid", NOBODY);
        }
    }

    private void startPrimary(final int port) throws IOException, InterruptedException {
        start(Site.A, "initdb", "--no-sync", "-U", USER, "-A", "scram-sha-256", "--pwfile", "../" + PASSWORD_FILE, "a")
                .output();
        startProgram(
                        Site.A,
                        "openssl",
                        "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=a -keyout a/server.key -out a/server.crt"
                                .split(" ", -1))
                .output();
        Files.writeString(
                home.resolve("a/pg_hba.conf"),
                "host all all all scram-sha-256\nhostssl replication all all scram-sha-256\n");
        Files.writeString(
                home.resolve("a/postgresql.conf"),
                "ssl=on\nsynchronous_standby_names='*'\nunix_socket_directories=''\nlc_messages=C\nmax_connections="
                        + (Load.CLIENT_LIMIT + 10) + "\n",
                StandardOpenOption.APPEND);
        serve(Site.A, "a", port).awaitGreeting("ready to accept connections");
    }

    private void startStandby(final int primaryPort, final int port) throws IOException, InterruptedException {
        final String primary =
                "host=" + line.address(Site.A) + " port=" + primaryPort + " user=" + USER + " sslmode=require";
        start(Site.B, "pg_basebackup", "--no-sync", "-w", "-d", primary, "-D", "b", "-R", "-c", "fast")
                .output();
        serve(Site.B, "b", port).awaitGreeting("started streaming");
    }

    private Command serve(final Site site, final String data, final int port) throws IOException {
        return start(site, "postgres", "-D", data, "-h", line.address(site), "-p", Integer.toString(port));
    }

    private Command start(final Site site, final String program, final String... arguments) throws IOException {
        return startProgram(
                site,
                program,
                Stream.concat(Stream.of(programs.resolve(program).toString()), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    /** A change of the user clears the signal that ends a program with this process, so it is set again. */
    private Command startProgram(final Site site, final String name, final String... words) throws IOException {
        final List<String> command = new ArrayList<>(List.of("setpriv", "--pdeathsig", "QUIT"));
        if (isRoot) {
            command.addAll(List.of("--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups"));
        }
        command.addAll(List.of("env", "-i", "-C", home.toString(), "PATH=" + System.getenv("PATH"), "HOME=" + home));
        command.add("PGPASSFILE=" + home.resolve("passfile"));
        command.addAll(List.of(words));
        return line.start(site, name, command);
    }
}
