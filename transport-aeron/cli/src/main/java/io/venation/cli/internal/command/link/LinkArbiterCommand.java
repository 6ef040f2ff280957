package io.venation.cli.internal.command.link;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.OptionRules;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.text.Json;
import io.venation.frame.internal.PrintableText;
import io.venation.link.Failover;
import io.venation.link.internal.arbiter.Arbiter;
import io.venation.link.internal.arbiter.ArbiterRecord;
import io.venation.link.internal.arbiter.EtcdArbiter;
import io.venation.link.internal.arbiter.RecordClient;
import io.venation.link.internal.site.StreamList;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code venation link arbiter}, which shows the record of a link, and pauses its automatic failover. */
@Command(
        name = "arbiter",
        description = "Show what the arbiter records. Pause automatic failover for maintenance, or resume it.",
        footer = {"", "Example:", "  venation link arbiter https://10.0.0.3:2379/shop --arbiter-ca ca.pem --pause"})
public final class LinkArbiterCommand extends StorageCommand {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @Parameters(arity = "1..*", split = ",", paramLabel = "URL", description = "The values of `link run --arbiter`.")
    private List<String> members;

    @Option(names = "--pause", description = "Let no site take over by itself. The original still drops silent sites.")
    private boolean pauses;

    @Option(names = "--resume", description = "End the pause.")
    private boolean resumes;

    @Mixin
    private ArbiterLogin login;

    @Override
    protected int run() throws IOException {
        new OptionRules(spec()).excludes("--resume", "--pause");
        final Failover settings = login.failover(members);
        try (Arbiter arbiter = new EtcdArbiter(settings)) {
            print(RecordClient.change(arbiter, this::change)
                    .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join());
        } catch (final CompletionException e) {
            throw new CommandFailure(settings + ": " + RecordClient.describe(e), e);
        }
        return VenationMain.EXIT_OK;
    }

    private ArbiterRecord change(final ArbiterRecord record) {
        if (record.isEmpty() && pauses) { // a wrong path must not look like a pause
            throw new IllegalStateException("it records no stream. Check the path of the URL");
        }
        return new ArbiterRecord(
                pauses || (record.isPaused() && !resumes), record.isReleased(), record.row(), record.former());
    }

    private void print(final ArbiterRecord record) {
        record Row(UUID epochId, int inSyncSites, String name) {}
        record Report(boolean isPaused, List<Row> streams) {}
        final List<Row> streams = new ArrayList<>();
        if (record.row() != null) {
            streams.add(new Row(record.row().epochId(), record.row().members().size(), StreamList.NAME));
        } else if (record.former() != null) {
            record.former()
                    .rows()
                    .forEach((name, row) ->
                            streams.add(new Row(row.epochId(), row.members().size(), name)));
        }
        for (final Row row : json() ? List.<Row>of() : streams) {
            console()
                    .line((record.former() == null ? "all streams" : PrintableText.of(row.name())) + ": "
                            + (row.inSyncSites() == 1 ? "only the original is" : row.inSyncSites() + " sites are")
                            + " in sync");
        }
        console()
                .line(
                        json()
                                ? Json.of(new Report(record.isPaused(), streams))
                                : streams.isEmpty()
                                        ? "the arbiter records no stream"
                                        : "automatic failover is " + (record.isPaused() ? "paused" : "on"));
    }
}
