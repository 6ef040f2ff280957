package io.venation.cli.internal.command.link;

import io.venation.cli.CommandFailure;
import io.venation.cli.Json;
import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.ConfigFile;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.OsError;
import io.venation.frame.LatticeFrame;
import io.venation.journal.FrameJournal;
import io.venation.link.Acknowledgement;
import io.venation.link.LinkWriter;
import io.venation.seal.ResultCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code venation link write}, which appends standard input to a stream. */
@Command(
        name = "write",
        description =
                "Append standard input to a stream. Data is sent as it comes, so a line need not fill a frame. The"
                        + " command ends when all data is acknowledged.",
        footer = {
            "",
            "Examples:",
            "  venation link write /srv/orders --keep 7d",
            "  cat batch.csv | venation link write /srv/orders --acknowledge replicated=1"
        })
public final class LinkWriteCommand extends StorageCommand {
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long POLL_NS = TimeUnit.MICROSECONDS.toNanos(200);

    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "Directory of the journal. A new or empty one becomes a journal.")
    private Path directory;

    @Option(
            names = "--acknowledge",
            paramLabel = "written|durable|replicated=K",
            defaultValue = "durable",
            converter = AcknowledgementName.class,
            description =
                    "End when all data survives the end of this process, a loss of power, or the loss of this site"
                            + " because K other sites have it (default ${DEFAULT-VALUE}).")
    private Acknowledgement acknowledgement;

    @Option(
            names = "--take-over",
            description =
                    "Write to a copy, because the site that it comes from is lost. From then on, this site has another"
                            + " history than the lost one.")
    private boolean takesOver;

    @Mixin
    private KeepOption keep;

    @Mixin
    private ConfigFile config;

    private long byteCount;
    private long frameCount;
    private long next;

    @Override
    protected int run() throws IOException {
        Signals.defer();
        if (takesOver) {
            FrameJournal.takeOver(directory, kernels(), SystemEpochClock.INSTANCE);
        }
        try (LinkWriter writer = LinkWriter.open(directory, kernels(), acknowledgement, keep.retention());
                AgentRunner commit =
                        new AgentRunner(new SleepingIdleStrategy(POLL_NS), error -> {}, null, writer.commit())) {
            AgentRunner.startOnThread(commit, Thread.ofPlatform().daemon().factory());
            copy(writer);
            awaitAcknowledged(writer);
            writer.control().requireInPlace();
            next = writer.control().written(); // also without input
        }
        if (json()) {
            final Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("frames", frameCount);
            fields.put("bytes", byteCount);
            fields.put("next", next);
            console().line(Json.of(fields));
        } else {
            console()
                    .line(String.format(
                            Locale.ROOT,
                            "%s in %s written, the next has sequence %d",
                            Amount.of(byteCount),
                            Amount.frames(frameCount),
                            next));
        }
        return VenationMain.EXIT_OK;
    }

    /** Offers each read as a frame. A signal ends the input. */
    private void copy(final LinkWriter writer) throws IOException {
        final ByteBuffer bytes = ByteBuffer.allocateDirect(LatticeFrame.LENGTH);
        final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        Signals.closeOnRequest(console().in());
        try {
            while (console().in().read(bytes.clear()) >= 0) {
                if (bytes.position() > 0) {
                    offer(writer, buffer, bytes.position());
                }
            }
        } catch (final ClosedChannelException e) {
            // interrupted
        }
    }

    private void offer(final LinkWriter writer, final UnsafeBuffer buffer, final int length) throws IOException {
        long sequence = writer.offer(buffer, 0, length);
        if (sequence < 0 || writer.commit().failure() != null) {
            writer.control().requireInPlace();
        }
        if (sequence < 0) {
            console()
                    .error(directory
                            + (sequence == ResultCode.DISK_FULL
                                    ? ": the disk is full. The command continues when there is space"
                                    : ": the disk has failed. The command tries again"));
            while (sequence < 0) {
                writer.control().requireInPlace();
                if (!Signals.pause(RETRY_NS)) {
                    throw new CommandFailure("interrupted: the last " + length + " bytes were not written");
                }
                sequence = writer.offer(buffer, 0, length);
            }
        }
        next = sequence + 1;
        frameCount++;
        byteCount += length;
    }

    private void awaitAcknowledged(final LinkWriter writer) {
        while (writer.acknowledged() < next) {
            if (writer.commit().failure() != null) {
                throw new CommandFailure(directory + ": the disk has failed: "
                        + OsError.of(writer.commit().failure()));
            }
            if (!Signals.pause(POLL_NS)) {
                if (acknowledgement instanceof Acknowledgement.Replicated) {
                    throw new CommandFailure("interrupted: the frames from " + writer.acknowledged() + " to "
                            + (next - 1) + " are written, but not replicated yet");
                }
                return; // closing the writer forces the rest
            }
        }
    }
}
