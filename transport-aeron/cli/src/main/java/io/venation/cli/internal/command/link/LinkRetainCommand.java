package io.venation.cli.internal.command.link;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.Json;
import io.venation.journal.JournalControl;
import io.venation.journal.RetentionHold;
import io.venation.link.ConsumerStatus;
import io.venation.link.internal.RetentionText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** Implements {@code venation link retain}, which shows or sets the {@link RetentionHold} of a journal. */
@Command(
        name = "retain",
        description = "Let --keep wait for sites and consumers, up to a size. Without options, show the setting.",
        footer = {
            "",
            "The setting belongs to the journal at this site. Running commands follow it. --site and --consumer replace all former names.",
            "",
            "Examples:",
            "  venation link retain /srv/orders --consumer billing --up-to 500GB",
            "  venation link retain /srv/orders --site b --site c --up-to 2TB",
            "  venation link retain /srv/orders --clear"
        })
public final class LinkRetainCommand extends StorageCommand {
    @Parameters(index = "0", paramLabel = "DIR", description = "Directory of the journal.")
    private Path directory;

    @Option(
            names = "--site",
            paramLabel = "NAME",
            description = "Keep what this site has not confirmed. Repeat it for more sites.")
    private List<String> sites = new ArrayList<>();

    @Option(
            names = "--consumer",
            paramLabel = "NAME",
            converter = ConsumerName.class,
            description = "Keep what this consumer has not read. Repeat it for more consumers.")
    private List<String> consumers = new ArrayList<>();

    @Option(
            names = "--up-to",
            paramLabel = "SIZE",
            converter = Size.class,
            description =
                    "Size of the journal (500MB, 200GB) above which --keep no longer waits. Alone, it changes only the size.")
    private Long bytes;

    @Option(names = "--clear", description = "Wait for no site and no consumer.")
    private boolean clears;

    @Override
    protected int run() throws IOException {
        final boolean hasNames = !sites.isEmpty() || !consumers.isEmpty();
        if (clears && (hasNames || bytes != null)) {
            throw usage("--clear: give it without --site, --consumer and --up-to");
        }
        if (hasNames && bytes == null) {
            throw usage("--up-to is missing. Give the size that the journal may reach, such as --up-to 200GB");
        }
        if (clears) {
            RetentionHold.NONE.store(directory);
        } else if (hasNames) {
            named().store(directory);
        } else if (bytes != null) {
            resized().store(directory);
        }
        final RetentionHold hold = RetentionHold.of(directory);
        console().line(json() ? json(hold) : text(hold));
        warnOfUnknown(hold);
        return VenationMain.EXIT_OK;
    }

    private RetentionHold named() {
        try {
            return new RetentionHold(sites, consumers, bytes);
        } catch (final IllegalArgumentException e) {
            throw usage(e.getMessage());
        }
    }

    private RetentionHold resized() throws IOException {
        final RetentionHold former = RetentionHold.of(directory);
        if (former.isEmpty()) {
            throw usage("--up-to: the retention waits for nothing yet. Add --site NAME or --consumer NAME");
        }
        return new RetentionHold(former.sites(), former.consumers(), bytes);
    }

    private ParameterException usage(final String problem) {
        return new ParameterException(spec().commandLine(), problem);
    }

    private static String json(final RetentionHold hold) {
        record Held(
                List<String> consumers,
                List<String> sites,
                @Json.Name("upToBytes") Long upToBytes) {}
        return Json.of(new Held(hold.consumers(), hold.sites(), hold.isEmpty() ? null : hold.bytes()));
    }

    private static String text(final RetentionHold hold) {
        return hold.isEmpty()
                ? "the retention waits for no site and no consumer"
                : "the retention waits for " + names(hold.sites(), hold.consumers()) + ", up to "
                        + Amount.of(hold.bytes());
    }

    private static String names(final List<String> sites, final List<String> consumers) {
        return Stream.concat(
                        sites.stream().map(name -> "site " + name),
                        consumers.stream().map(name -> "consumer " + name))
                .collect(Collectors.joining(", "));
    }

    /** A misspelled name fills the journal. */
    private void warnOfUnknown(final RetentionHold hold) throws IOException {
        final List<String> unknownSites = new ArrayList<>(hold.sites());
        final List<String> unknownConsumers = new ArrayList<>(hold.consumers());
        try (JournalControl control = JournalControl.open(directory)) {
            control.peers().forEach(peer -> unknownSites.remove(peer.name()));
            ConsumerStatus.list(directory, control, System.currentTimeMillis())
                    .forEach(consumer -> unknownConsumers.remove(consumer.name()));
        }
        if (!unknownSites.isEmpty() || !unknownConsumers.isEmpty()) {
            console()
                    .error("warning: the journal does not know " + names(unknownSites, unknownConsumers)
                            + " yet, so it keeps everything up to the size. Check the names: venation link status "
                            + directory);
        }
    }

    /** Parses a size with its unit. */
    static final class Size implements ITypeConverter<Long> {
        @Override
        public Long convert(final String text) {
            try {
                return RetentionText.size(text);
            } catch (final IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }
}
