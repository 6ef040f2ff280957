package io.venation.cli.internal.trial;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.PasswordOption;
import io.venation.cli.internal.process.ChildJvm;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.SiteState;
import io.venation.link.internal.site.ServiceLock;
import io.venation.link.internal.site.StreamList;
import io.venation.security.KeyDirectory;
import io.venation.security.TrustedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** A site of {@code venation try link}: a process of {@code link run}, its keys and its journal. One thread. */
final class TriedSite {
    private static final String STREAM = "orders";

    final int number;
    final String name;
    final Path journal;
    final FaultyDisk disk;
    final String listen;
    final KeyDirectory keys;

    private final Path log;
    private final List<String> arguments;

    /** Null if it has not started, or was killed. */
    private Process process;

    /** Takes the directory of the trial. Sites count from 1, and the first one creates the stream. */
    TriedSite(final Path parent, final int number, final String listen, final List<String> options) throws IOException {
        this.number = number;
        this.listen = listen;
        name = String.valueOf((char) ('A' + number - 1));
        final Path path = Files.createDirectory(parent.resolve(name));
        journal = path.resolve(STREAM);
        log = path.resolve("log");
        keys = new KeyDirectory(path.resolve("keys"), new char[0]);
        // No other site has the frames that a rewind has set aside.
        disk = new FaultyDisk(
                journal,
                path.resolve("older"),
                file -> journal.relativize(file).toString().startsWith("tail-"));
        arguments = new ArrayList<>(
                List.of("link", "run", journal.toString(), "--keys=" + keys.path(), "--listen=" + listen));
        arguments.addAll(options);
        if (number == 1) {
            arguments.add("--create");
        }
    }

    void addPeer(final TriedSite peer, final String address) throws IOException {
        final TrustedNode node = new TrustedNode(
                peer.name,
                peer.keys.key().id(),
                TrustedNode.parsePermissions("read:" + STREAM + ",promote:" + STREAM + ",read:" + StreamList.NAME
                        + ",promote:" + StreamList.NAME),
                address);
        keys.changeTrusted(nodes -> nodes.with(node));
        arguments.add("--peer=" + peer.name);
    }

    /** Starts the process and returns at once. It will run only briefly, so it does without the optimizing compiler. */
    void start() throws IOException {
        final List<String> options = new ArrayList<>(TriedNode.COMPILE_ON_DEMAND);
        options.add(TriedNode.FAST_COMPILER);
        start(options);
    }

    /** Starts the process with the settings that users have. */
    void startUnthrottled() throws IOException {
        start(List.of());
    }

    private void start(final List<String> options) throws IOException {
        final List<String> command =
                new ArrayList<>(ChildJvm.command(VenationMain.class.getName(), arguments.toArray(String[]::new)));

        command.add(1, "-XX:-UsePerfData"); // a killed JVM would leave that file behind
        command.addAll(1, options);
        final ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().remove(PasswordOption.PASSWORD_VARIABLE); // these keys have none
        process = builder.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    /** Adds a step of the trial to the log of the site. */
    void note(final String step) throws IOException {
        Files.writeString(log, "trial: " + step + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Fails if the process has ended by itself. */
    void requireAlive() {
        if (process != null && !process.isAlive()) {
            throw new CommandFailure(this + " has ended with code " + process.exitValue());
        }
    }

    /** Throws until the process has opened the journal. */
    void requireServed() throws IOException {
        if (!ServiceLock.isHeld(journal)) {
            throw new IOException("it has not opened its journal");
        }
    }

    SiteState state() throws IOException {
        try (JournalControl control = JournalControl.open(journal)) {
            return control.state();
        }
    }

    /** Returns whether another site has confirmed frames of this site's epoch. It has then finished its rewind. */
    boolean leads(final TriedSite other) throws IOException {
        try (JournalControl control = JournalControl.open(journal)) {
            final long first = control.state().epoch().sequence();
            return control.peers().stream()
                    .anyMatch(peer -> peer.name().equals(other.name) && peer.confirmed() > first);
        }
    }

    long durableFrames() throws IOException {
        try (JournalControl control = JournalControl.open(journal)) {
            return control.durable();
        }
    }

    /** Stops the process, or continues it. It keeps its memory and its connections. */
    void pause(final boolean stops) throws IOException {
        TriedNode.run("kill", stops ? "-STOP" : "-CONT", String.valueOf(process.pid()));
    }

    /** Ends the process without a warning. Idempotent. */
    void kill() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
            process = null;
        }
    }

    @Override
    public String toString() {
        return "site " + name;
    }
}
