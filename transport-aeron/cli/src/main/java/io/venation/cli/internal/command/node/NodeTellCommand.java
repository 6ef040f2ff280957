package io.venation.cli.internal.command.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.DurationText;
import io.venation.cli.internal.option.RunningNodeOption;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.text.Json;
import io.venation.host.NodeClient;
import io.venation.host.NodeClient.Delivery;
import io.venation.host.internal.DeliveryProof;
import io.venation.node.internal.Payload;
import io.venation.security.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code venation node tell}. */
@Command(
        name = "tell",
        description = "Send a text to all nodes of the network, and print how many have it.",
        footer = {
            "",
            "The proof contains a signature of each node that has the text. Anyone can check it offline:"
                    + " venation inspect FILE",
            "",
            "Example:",
            "  venation node tell hello --at-least 3 --proof hello.proof"
        })
public final class NodeTellCommand implements Callable<Integer> {
    /** No broadcast takes longer. */
    private static final Duration TIMEOUT_LIMIT = Duration.ofSeconds(30);

    @Spec
    private CommandSpec spec;

    @Mixin
    private RunningNodeOption node;

    @Parameters(paramLabel = "TEXT", description = "Text to send, up to 12,288 bytes of UTF-8.")
    private String text;

    @Option(
            names = "--at-least",
            paramLabel = "K",
            defaultValue = "1",
            description = "End with exit code 1 if fewer nodes have the text (default ${DEFAULT-VALUE}).")
    private int fewest;

    @Option(names = "--proof", paramLabel = "FILE", description = "Write a proof of delivery to FILE.")
    private Path proof;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "5s",
            converter = DurationText.class,
            description = "Time to wait for nodes that do not confirm, up to 30s (default ${DEFAULT-VALUE}).")
    private Duration timeout;

    @Option(names = "--json", description = "Print JSON instead of text.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        final byte[] data = text.getBytes(UTF_8);
        if (data.length > Payload.LENGTH_LIMIT) {
            throw new ParameterException(
                    spec.commandLine(),
                    "TEXT has " + data.length + " bytes, and the limit is " + Payload.LENGTH_LIMIT
                            + ". For more data, use `venation send`");
        }
        if (timeout.compareTo(TIMEOUT_LIMIT) > 0) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--timeout=" + timeout.toSeconds() + "s: must be at most " + TIMEOUT_LIMIT.toSeconds() + "s");
        }
        final Delivery delivery;
        try (NodeClient client = node.connect()) {
            delivery = client.tell(data, (int) timeout.toMillis());
        }
        if (proof != null) {
            Files.write(proof, new DeliveryProof(delivery.certificate(), data).toBytes());
        }
        final int count = delivery.deliveredCount();
        final Console console = Console.of(spec);
        if (json) {
            record Told(int delivered, int nodes, double ms, List<NodeId> signed) {}
            final List<NodeId> signed = delivery.certificate().signatures().stream()
                    .map(vote -> NodeId.of(vote.node()))
                    .toList();
            console.line(Json.of(new Told(count, delivery.liveCount(), delivery.durationNs() / 1e6, signed)));
        } else {
            console.line(describe(delivery) + (proof == null ? "" : "; proof: " + proof));
        }
        return count >= fewest ? VenationMain.EXIT_OK : VenationMain.EXIT_FAILURE;
    }

    public static String describe(final Delivery delivery) {
        return "delivered to %d of %d nodes in %.0f ms"
                .formatted(delivery.deliveredCount(), delivery.liveCount(), delivery.durationNs() / 1e6);
    }
}
