package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.internal.process.VenationCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Tests that the help of each command has exit codes and valid examples, and that its lines fit a terminal. */
@Timeout(600)
@Tag("slow")
class HelpTest {
    private static final int WIDTH = 80;

    @TempDir
    private Path folder;

    @Test
    void shouldGiveAnExampleOfEachCommand() throws Exception {
        final List<String> commands = new ArrayList<>(List.of(""));
        ServiceLoader.load(VenationCommand.class).stream().forEach(provider -> add("", provider.type(), commands));
        for (final String command : commands) {
            final CommandRun help = run(command + " --help");
            assertEquals(0, help.exitCode(), command);
            assertEquals(
                    List.of(),
                    help.out().lines().filter(line -> line.length() > WIDTH).toList(),
                    command);
            assertFalse(help.out().indexOf("\nExit codes:\n") < 0, command);
            final List<String> examples = help.out()
                    .substring(help.out().lastIndexOf("\nExample"))
                    .lines()
                    .filter(line -> line.startsWith("  venation "))
                    .map(line -> line.substring("  venation ".length()))
                    .toList();
            assertFalse(examples.isEmpty(), command);
            for (final String example : examples) {
                assertValid(example);
            }
        }
    }

    private static void add(final String group, final Class<?> type, final List<String> commands) {
        final Command command = type.getAnnotation(Command.class);
        commands.add(group + " " + command.name());
        for (final Class<?> subcommand : command.subcommands()) {
            add(group + " " + command.name(), subcommand, commands);
        }
    }

    /** Runs an example without the files that it needs. Only a usage error counts. Skips commands that need a peer. */
    private void assertValid(final String example) throws Exception {
        if (example.startsWith("try ")) { // TryCommandTest starts these nodes
            final CommandLine.ParseResult parsed =
                    VenationMain.describe().parseArgs(example.split(" ")).subcommand();
            final String scenario = parsed.matchedPositionalValue(0, "");
            assertTrue(run("try").out().contains(": venation try " + scenario + "\n"), example);
        } else if (example.startsWith("driver ")) { // would not end; DriverCommandTest runs it
            assertTrue(VenationMain.describe().parseArgs(example.split(" ")).hasSubcommand(), example);
        } else if (!example.contains(":409")) {
            final String line = example.replaceAll(" >.*", "")
                    .replaceAll("(?<= )/(srv|tmp|mnt)/", folder + "/")
                    .replaceAll("--seconds \\d+", "--seconds 1");
            final String more = line.startsWith("keys")
                    ? " --keys " + folder.resolve("keys")
                    : line.equals("sim nodes") ? " --seeds 1" : ""; // not the 1,000 of the default
            final CommandRun run = run(line + more);
            assertNotEquals(VenationMain.EXIT_USAGE, run.exitCode(), example);
        }
    }

    private static CommandRun run(final String line) {
        return CommandRun.of(
                Arrays.stream(line.split(" ")).filter(word -> !word.isEmpty()).toArray(String[]::new));
    }
}
