package io.venation.cli.internal.command.link;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.Json;
import io.venation.journal.JournalControl;
import io.venation.link.ConsumerStatus;
import io.venation.link.internal.scrub.Gaps;
import io.venation.link.internal.scrub.Verification;
import io.venation.link.internal.site.Repairs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.SystemEpochClock;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Implements {@code venation link verify}, which checks all frames of a journal, and lets a running link repair them. */
@Command(
        name = "verify",
        description =
                "Verify all frames of a stream at this site and the positions of its consumers, and repair its other files. If a link runs, wait while it fetches damaged frames from another site."
                        + " The exit code is 1 if damage remains.",
        footer = {"", "Example:", "  venation link verify /srv/orders"})
public final class LinkVerifyCommand extends StorageCommand {
    @Parameters(index = "0", paramLabel = "DIR", description = "Directory of the journal.")
    private Path directory;

    @Override
    protected int run() throws IOException {
        Signals.defer();
        final Verification found = Verification.run(directory, kernels(), SystemEpochClock.INSTANCE);
        final Verification result = new Repairs<RuntimeException>(
                        directory, kernels(), console()::error, LinkVerifyCommand::pause)
                .await(found);
        final List<ConsumerStatus> consumers = damagedConsumers();
        consumers.forEach(consumer -> console().error(directory + ": " + consumer.failure()));
        print(
                result,
                consumers,
                Math.max(0, found.damaged().size() - result.damaged().size()));
        if (!result.damaged().isEmpty()) {
            throw new CommandFailure(
                    directory + ": frame " + result.damaged().getFirst() + " is damaged or missing" + advice());
        }
        return consumers.isEmpty() ? VenationMain.EXIT_OK : VenationMain.EXIT_FAILURE;
    }

    private List<ConsumerStatus> damagedConsumers() throws IOException {
        try (JournalControl control = JournalControl.open(directory)) {
            return ConsumerStatus.list(directory, control, SystemEpochClock.INSTANCE.time()).stream()
                    .filter(consumer -> consumer.next() < 0)
                    .toList();
        }
    }

    private static void pause(final long pauseNs) {
        if (!Signals.pause(pauseNs)) {
            throw new CommandFailure("interrupted. The link continues the repair");
        }
    }

    private void print(final Verification result, final List<ConsumerStatus> consumers, final int repairedCount) {
        record Report(long frames, int repairedSegments, List<Long> damaged, List<String> damagedConsumers) {}
        final List<String> names = consumers.stream().map(ConsumerStatus::name).toList();
        final List<String> damage = new ArrayList<>();
        if (!result.damaged().isEmpty()) {
            damage.add(Amount.count(result.damaged().size(), "segment") + " damaged");
        }
        names.forEach(name -> damage.add("position of consumer " + name + " damaged"));
        console()
                .line(
                        json()
                                ? Json.of(new Report(result.frameCount(), repairedCount, result.damaged(), names))
                                : Amount.frames(result.frameCount()) + " verified, "
                                        + (repairedCount == 0
                                                ? ""
                                                : Amount.count(repairedCount, "segment") + " repaired, ")
                                        + (damage.isEmpty() ? "no damage" : String.join(", ", damage)));
    }

    private String advice() throws IOException {
        try (JournalControl control = JournalControl.open(directory)) {
            if (!control.isWritable()) {
                return ", and this user cannot repair it. Run the command as the owner of the journal";
            }
            final String rollback = Gaps.rollback(directory, control);
            if (rollback != null) {
                return ". " + rollback;
            }
            return (Repairs.isConnected(control)
                            ? ", and no connected site has sent it. If another site has it, connect that site"
                            : ", and no site is connected. If another site has it, start the link at both sites")
                    + ", and run this command again. Otherwise "
                    + (control.state().isWritable()
                            ? "end the writer, and give up all damaged frames: venation link gap " + directory
                            : "run `venation link verify` at the original. If the original has deleted the frame, `venation link read` names the next intact data. To get an intact copy, follow the original in a new directory");
        }
    }
}
