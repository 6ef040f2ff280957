package io.venation.cli.internal.command.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.http.PageServer;
import io.venation.cli.internal.option.HostPort;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.process.Terminal;
import io.venation.cli.internal.process.VenationCommand;
import io.venation.cli.internal.text.TopScreen;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Implements {@code venation top}, which shows the metrics of a {@code StatusPage} in the terminal. */
@Command(
        name = "top",
        description =
                "Show the rates, the rejected frames and the peers of a running link, node, receiver or served store.",
        footer = {
            "",
            "Each of these commands prints the address of its page at its start. The page answers only on its own machine.",
            "",
            "Example:",
            "  venation top --at 127.0.0.1:40980"
        })
public final class TopCommand implements VenationCommand {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int TIMEOUT_MS = 10_000;
    private static final int LENGTH_LIMIT = 32 << 20;
    private static final int MESSAGE_LIMIT = 300;
    private static final String CLEAR = "\033[H\033[J";

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--at",
            paramLabel = "HOST:PORT",
            defaultValue = "127.0.0.1:" + PageServer.DEFAULT_PORT,
            description = "Address of the page, with or without http:// (default ${DEFAULT-VALUE}).")
    private String at;

    @Option(
            names = "--count",
            paramLabel = "N",
            description = "End after N updates, one per second (default: run until interrupted).")
    private long count = Long.MAX_VALUE;

    @Option(names = "--json", description = "Print each update as JSON, with the totals instead of the rates.")
    private boolean json;

    /** Creates the command for {@code ServiceLoader}. */
    public TopCommand() {}

    @Override
    public Integer call() {
        final HostPort address = HostPort.orNull(at.replaceAll("^http://|/$", ""));
        if (address == null || count < 1) {
            throw new ParameterException(
                    spec.commandLine(),
                    address == null
                            ? "--at=" + at + ": must be HOST:PORT"
                            : "--count=" + count + ": must be at least 1");
        }
        final Console console = Console.of(spec);
        Signals.defer();
        final String first = fetch(address);
        TopScreen.Status previous = parse(address, first);
        if (json) {
            console.line(first);
        }
        for (long shown = json ? 1 : 0; shown < count && Signals.pause(INTERVAL_NS); shown++) {
            final String text = fetch(address);
            final TopScreen.Status status = parse(address, text);
            if (json) {
                console.line(text);
                continue;
            }
            console.write((Terminal.isTerminal(console) ? CLEAR : shown == 0 ? "" : "\n").getBytes(UTF_8));
            TopScreen.lines(previous, status).forEach(console::line);
            previous = status;
        }
        return VenationMain.EXIT_OK;
    }

    private static TopScreen.Status parse(final HostPort address, final String text) {
        try {
            return TopScreen.Status.of(text);
        } catch (final IOException | RuntimeException e) {
            throw noPage(address, "the answer is not a status", e);
        }
    }

    private static String fetch(final HostPort address) {
        try {
            final HttpURLConnection request = (HttpURLConnection)
                    URI.create("http://" + address.text() + "/status").toURL().openConnection(Proxy.NO_PROXY);
            request.setConnectTimeout(TIMEOUT_MS);
            request.setReadTimeout(TIMEOUT_MS);
            request.setInstanceFollowRedirects(false);
            if (request.getResponseCode() == HttpURLConnection.HTTP_UNAVAILABLE && request.getErrorStream() != null) {
                throw new CommandFailure(address.text() + ": "
                        + new String(request.getErrorStream().readNBytes(MESSAGE_LIMIT), UTF_8));
            }
            try (InputStream body = request.getInputStream()) {
                return new String(body.readNBytes(LENGTH_LIMIT), UTF_8);
            }
        } catch (final ConnectException e) {
            throw noPage(address, "nothing listens there", e);
        } catch (final IOException | IllegalArgumentException e) {
            throw noPage(address, e.getMessage(), e);
        }
    }

    private static CommandFailure noPage(final HostPort address, final String reason, final Exception cause) {
        return new CommandFailure(
                "no status page at " + address.text() + ": " + reason
                        + ". On the machine of the running command, use the address after \"Page:\" in its first line:"
                        + " venation top --at HOST:PORT",
                cause);
    }
}
