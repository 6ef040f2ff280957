package io.venation.cli;

import io.venation.cli.internal.option.ConfigFile;
import io.venation.cli.internal.option.OptionRules;
import io.venation.cli.internal.option.PathArgument;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.CommandGroup;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.RawText;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.process.VenationCommand;
import io.venation.file.internal.Failures;
import io.venation.hashing.Kernels;
import io.venation.internal.MissingFlagsException;
import io.venation.nativehash.internal.ProcessDirectory;
import io.venation.store.internal.SystemError;
import io.venation.tuning.Profile;
import io.venation.tuning.internal.KnownProperties;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.concurrent.ExecutionException;
import picocli.AutoComplete.GenerateCompletion;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;

/**
 * Implements the {@code venation} command. It finds the subcommands, runs one, and converts its result into an exit
 * code and, after a failure, one line on standard error. One thread.
 */
@Command(
        name = "venation",
        description = {
            "Replicate a log of messages between data centres, with an fsync at each site.",
            "",
            "See it work:   venation try link",
            "Run a site:    venation link run --help",
            "",
            "The other commands copy and store files in the same verified frames, and run networks of nodes.",
            ""
        },
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        sortOptions = false,
        usageHelpAutoWidth = false,
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {" 0:done", " 1:the work failed", " 2:invalid command line", " 3:a copy lacks the listed entries"
        })
public final class VenationMain extends CommandGroup {
    /** The work is done. */
    public static final int EXIT_OK = 0;
    /** The work failed. */
    public static final int EXIT_FAILURE = 1;
    /** The command line is invalid. */
    public static final int EXIT_USAGE = 2;
    /** The work is done, except for the entries that the command has listed. */
    public static final int EXIT_INCOMPLETE = 3;

    private static final String REPLACEMENT = "\uFFFD";
    private static final String WITHOUT_STREAMS =
            "venation (hash|inspect|keys|ledger |node (?!start)|link (?!run|source|sink)).*";
    private static final String LOG_LEVEL = "org.slf4j.simpleLogger.defaultLogLevel";

    /** Settings of the logger, slf4j-simple. {@code --verbose} lowers the level. */
    private static final Map<String, String> LOGGING = Map.of(
            LOG_LEVEL,
            "warn",
            "org.slf4j.simpleLogger.showThreadName",
            "false",
            "org.slf4j.simpleLogger.showShortLogName",
            "true");

    @Option(
            names = "--verbose",
            scope = ScopeType.INHERIT,
            description = "Print log messages and the stack traces of errors.")
    private boolean verbose;

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            scope = ScopeType.INHERIT,
            description = "Settings for streams: default, low-latency, small, or a profile of `venation tune`.")
    private String profile;

    private final Console console;

    private VenationMain(final Console console) {
        this.console = console;
    }

    /**
     * Runs a command and ends the JVM with its exit code.
     *
     * @param args the command line.
     */
    public static void main(final String[] args) {
        LOGGING.forEach(System.getProperties()::putIfAbsent);
        final Console console = Console.ofProcess();
        final List<String> problems =
                KnownProperties.problems(System.getProperties().stringPropertyNames());
        problems.forEach(console::error);
        System.exit(problems.isEmpty() ? run(args, console) : EXIT_USAGE);
    }

    /**
     * Describes all commands. The build generates the man pages and the shell completion from the description.
     *
     * @return the command line, which only describes the commands.
     */
    public static CommandLine describe() {
        final CommandLine commandLine = new CommandLine(new VenationMain(null));
        addSubcommands(commandLine, "");
        return commandLine;
    }

    /**
     * Runs a command.
     *
     * @param args    the command line.
     * @param console standard input, output and error of the command.
     * @return the exit code.
     */
    static int run(final String[] args, final Console console) {
        try {
            return runPart(args, console);
        } finally {
            Signals.end();
        }
    }

    /** Does the same for another command that continues afterwards. */
    public static int runPart(final String[] args, final Console console) {
        final VenationMain main = new VenationMain(console);
        try {
            return main.execute(args);
        } catch (final Throwable e) { // also an Error: the user gets one line in each case
            return main.failed(e);
        }
    }

    public Console console() {
        return console;
    }

    private int execute(final String[] args) throws Exception {
        final StringWriter printed = new StringWriter();
        final CommandLine commandLine = new CommandLine(this);
        addSubcommands(commandLine, args.length == 0 ? "" : args[0]);
        commandLine
                .setExpandAtFiles(false)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setOut(new PrintWriter(printed))
                .setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF))
                .registerConverter(Path.class, PathArgument::convert)
                .setExecutionStrategy(parsed -> {
                    if (verbose) {
                        System.setProperty(LOG_LEVEL, "info");
                    }
                    final CommandLine command = parsed.asCommandLineList().getLast();
                    new OptionRules(command.getCommandSpec()).once("--profile").once("--password-file");
                    selectProfile(command);
                    ProcessDirectory.deleteDead(Path.of("/dev/shm")); // also if this command starts no media driver
                    return new CommandLine.RunLast().execute(parsed);
                })
                .setParameterExceptionHandler((e, ignored) -> {
                    printStackTraceIfVerbose(e);
                    console.error(oneLine(e.getMessage()) + " (see '"
                            + e.getCommandLine().getCommandSpec().qualifiedName() + " --help')");
                    return EXIT_USAGE;
                })
                .setExecutionExceptionHandler((e, ignored, parsed) -> failed(e));
        provideVersion(commandLine);
        commandLine
                .getCommandSpec()
                .usageMessage()
                .footer(
                        "",
                        "Examples:",
                        "  venation try link",
                        "  venation link run /srv/orders --listen 127.0.0.1:40914 --create",
                        "  venation replicate docs /mnt/backup/docs",
                        "",
                        "Help: venation COMMAND --help");
        final int exitCode = execute(commandLine, args);
        console.write(RawText.encode(printed.toString()));
        return exitCode;
    }

    /** Reads the profile before the command begins, so that a wrong one is a usage error. */
    private void selectProfile(final CommandLine command) {
        final boolean hasNoStreams = command.getCommandSpec().qualifiedName().matches(WITHOUT_STREAMS);
        new OptionRules(command.getCommandSpec())
                .unused("--profile", hasNoStreams, "in a command that starts no media driver");
        final String name = profile == null ? System.getProperty(Profile.PROPERTY) : profile;
        if (name != null) {
            try {
                Profile.named(name);
            } catch (final IllegalArgumentException e) {
                throw new ParameterException(command, e.getMessage(), e);
            }
            System.setProperty(Profile.PROPERTY, name);
        }
    }

    private int execute(final CommandLine commandLine, final String[] args) throws Exception {
        final String[] expanded;
        try {
            requireUtf8(commandLine, args);
            expanded = ConfigFile.expand(commandLine, args, console::error);
        } catch (final ParameterException e) {
            return commandLine.getParameterExceptionHandler().handleParseException(e, args);
        }
        return commandLine.execute(expanded);
    }

    /** The JVM replaces the bytes that it cannot decode with U+FFFD. Such a text would name another file. */
    private static void requireUtf8(final CommandLine commandLine, final String[] args) {
        for (final String argument : args) {
            if (argument.contains(REPLACEMENT)) {
                throw new ParameterException(
                        commandLine,
                        argument + ": is not valid UTF-8. If it names a file, rename the file, or give its directory");
            }
        }
        final String directory = System.getProperty("user.dir"); // the JVM resolves relative paths against this text
        if (directory.contains(REPLACEMENT)) {
            throw new ParameterException(
                    commandLine,
                    directory + ": the name of the working directory is not valid UTF-8. Change to another directory");
        }
    }

    /**
     * Adds the named command, or all commands if no command has this name. Picocli reads the annotations of each command
     * that it gets, and the search opens each jar that it reaches; for all of them this takes longer than a short command.
     */
    private static void addSubcommands(final CommandLine commandLine, final String name) {
        final ServiceLoader<VenationCommand> commands = ServiceLoader.load(VenationCommand.class);
        commands.stream()
                .filter(command -> name(command).equals(name))
                .findFirst()
                .ifPresentOrElse(command -> commandLine.addSubcommand(command.get()), () -> {
                    commands.stream()
                            .sorted(Comparator.comparing(VenationMain::name))
                            .forEach(command -> commandLine.addSubcommand(command.get()));
                    commandLine.addSubcommand(new GenerateCompletion());
                });
    }

    private static String name(final ServiceLoader.Provider<VenationCommand> command) {
        return command.type().getAnnotation(Command.class).name();
    }

    /** Sets the version provider of all commands. If the annotation named it, picocli would call it at every start. */
    private static void provideVersion(final CommandLine commandLine) {
        commandLine.getCommandSpec().versionProvider(new Version());
        commandLine.getSubcommands().values().forEach(VenationMain::provideVersion);
    }

    private int failed(final Throwable failure) {
        if (failure instanceof Console.BrokenPipe) {
            return EXIT_FAILURE;
        }
        try {
            printStackTraceIfVerbose(failure);
            console.error(oneLine(describe(failure)));
        } catch (final Console.BrokenPipe e) {
            // the reader of standard error has closed it
        }
        return EXIT_FAILURE;
    }

    private void printStackTraceIfVerbose(final Throwable e) {
        if (verbose) {
            console.trace(e);
        }
    }

    private static String describe(final Throwable e) {
        return switch (e) {
            case CommandFailure failure -> failure.getMessage();
            case MissingFlagsException failure -> failure.getMessage();
            case UncheckedIOException unchecked -> describe(unchecked.getCause());
            case ExecutionException task when task.getCause() != null -> describe(task.getCause());
            case FileSystemException failure ->
                failure.getFile() + ": " + Failures.reason(failure) + SystemError.remedy(failure);
            case IOException failure
            when failure.getMessage() != null -> failure.getMessage() + SystemError.remedy(failure);
            case OutOfMemoryError error -> "out of memory: " + error.getMessage();
            case Throwable _ when Signals.isRequested() -> "interrupted"; // parts of the JVM are gone
            case InternalError _ ->
                "a file was truncated while this command read it, or its disk failed."
                        + " Check a store with `venation store verify --store DIR`, and a journal with `venation link verify DIR`";
            default -> "internal error, please report it with the output of --verbose: " + e;
        };
    }

    private static String oneLine(final String text) {
        return text.strip().replaceAll("\\R\\s*", " ");
    }

    /** Provides the output of {@code --version}. */
    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() throws IOException {
            final Properties properties = new Properties();
            try (InputStream in = VenationMain.class.getResourceAsStream("version.properties")) {
                properties.load(in);
            }
            return new String[] {
                "venation " + properties.getProperty("version"),
                "commit " + properties.getProperty("commit"),
                "JDK " + Runtime.version() + ", " + System.getProperty("os.name") + " " + System.getProperty("os.arch"),
                Kernels.report().getFirst()
            };
        }
    }
}
