package io.venation.link.internal.site;

import io.venation.journal.internal.Refusals;
import io.venation.link.internal.Environment;
import io.venation.link.internal.source.Source;
import io.venation.link.internal.wire.ReportExchange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** Contains what all streams of a site share. One thread, except for {@link #announce}. */
final class SiteContext {
    final Environment env;
    final SiteOptions options;
    final Source source;
    final SideBySide steps;
    final List<Link> links = new ArrayList<>();

    /** The connections that have reported, in both directions. */
    final Set<ReportExchange> exchanges = new LinkedHashSet<>();

    /** Is set before the first stream opens. */
    Group group;

    /** When a promotion has last made progress. The streams take turns, so each can wait long for its own. */
    long promotedNs;

    /** Of the reports that the peers have sent. */
    long reportCount;

    private final AtomicBoolean hasNews = new AtomicBoolean(true);
    /** The directory of the list of the streams; null before the first listing, and without one. */
    private Path list;

    private long version;
    private boolean isHurried;

    SiteContext(final Environment env, final SiteOptions options, final Source source, final SideBySide steps) {
        this.env = env;
        this.options = options;
        this.source = source;
        this.steps = steps;
    }

    /** Returns whether the streams move together, so that the site has a {@link StreamList}. */
    boolean hasList() {
        return options.arbitration() != null || options.directories().together() != null;
    }

    /** The list comes last, because its first decision depends on the other streams. */
    List<Path> directories() throws IOException {
        final List<Path> listed = options.directories().list();
        if (!hasList()) {
            return listed;
        }
        list = list == null ? placeList(listed) : list;
        return Stream.concat(listed.stream(), Stream.of(list)).toList();
    }

    /**
     * Finds the list, or chooses its place. Named directories can share their parent with another link, so the name of the arbiter is part of
     * that place. If the parent is not writable, the list goes into the first of them.
     */
    private Path placeList(final List<Path> listed) {
        final Path together = options.directories().together();
        if (options.arbitration() == null) {
            return together.resolve(StreamList.NAME);
        }
        final String own =
                ".arbiter-" + HexFormat.of().toHexDigits(options.arbitration().name());
        final List<Path> streams = listed.stream()
                .map(stream -> stream.toAbsolutePath().normalize())
                .toList();
        final List<Path> places = new ArrayList<>(together == null ? List.of() : List.of(together));
        streams.forEach(stream -> places.addAll(List.of(stream.resolveSibling(own), stream.resolve(Refusals.SERVICE))));
        if (together == null) {
            streams.forEach(stream -> places.add(stream.getParent()));
        }
        final Path parent = places.getFirst().getParent();
        return places.stream()
                .filter(place -> Files.isDirectory(place.resolve(StreamList.NAME)))
                .findFirst()
                .orElse(places.get(together != null || Files.isWritable(parent) || Files.notExists(parent) ? 0 : 1))
                .resolve(StreamList.NAME);
    }

    /** Makes the next round of decisions due. Any thread, which must then wake that of the site. */
    void announce() {
        hasNews.set(true);
    }

    boolean takeNews() {
        return hasNews.get() && hasNews.getAndSet(false);
    }

    /** Shortens the time until the next round, because a switchover waits for it. */
    void hurry() {
        isHurried = true;
    }

    boolean isHurried() {
        return isHurried;
    }

    void onRound() {
        isHurried = false;
    }

    /** Lets all connections send the changed reports. */
    void onChange() {
        version++;
    }

    long version() {
        return version;
    }
}
