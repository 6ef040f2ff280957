package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.security.KeyDirectory;
import io.venation.security.Secrets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.jr.ob.JSON;

/** A node with a directory of keys, for commands on one machine. */
public record TestNode(Path directory) {
    /** Returns the id, and makes the key on first use. From then on, no output may contain the key. */
    public String id() throws Exception {
        final String id = (String) JSON.std.mapFrom(keys("--json").out()).get("node");
        Secrets.add(new KeyDirectory(directory, new char[0]));
        return id;
    }

    /** Trusts another node. */
    public void trust(final String name, final TestNode other, final String... more) throws Exception {
        keys(Stream.concat(Stream.of("trust", name, other.id()), Stream.of(more))
                .toArray(String[]::new));
    }

    /** Runs a {@code keys} command. */
    public CommandRun keys(final String... words) {
        final CommandRun run =
                run(Stream.concat(Stream.of("keys"), Stream.of(words)).toArray(String[]::new));
        assertEquals(0, run.exitCode(), run::toString);
        return run;
    }

    /** Runs a command in this JVM. */
    public CommandRun run(final String... words) {
        return CommandRun.of(with(words));
    }

    /** Starts a command as a process. */
    public Forked start(final String... words) throws IOException {
        return Forked.start(List.of(), Map.of(), with(words));
    }

    /** Starts a server in this JVM, and waits until it serves. */
    public Threaded serve(final String... words) throws Exception {
        return Threaded.start(with(words));
    }

    /** Returns the words of a command that uses the keys of this node. */
    public String[] with(final String... words) {
        return Stream.concat(Stream.of(words), Stream.of("--keys", directory.toString()))
                .toArray(String[]::new);
    }
}
