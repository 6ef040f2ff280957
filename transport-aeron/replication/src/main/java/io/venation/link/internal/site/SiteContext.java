package io.venation.link.internal.site;

import io.venation.link.internal.Environment;
import io.venation.link.internal.source.Source;
import io.venation.link.internal.wire.ReportExchange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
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
    final List<Link> links = new ArrayList<>();

    /** The connections that have reported, in both directions. */
    final Set<ReportExchange> exchanges = new LinkedHashSet<>();

    /** Is set before the first stream opens. */
    Group group;

    /** When a promotion has last made progress. The streams take turns, so each can wait long for its own. */
    long promotedNs;

    private final AtomicBoolean hasNews = new AtomicBoolean(true);
    private long version;
    private boolean isHurried;

    SiteContext(final Environment env, final SiteOptions options, final Source source) {
        this.env = env;
        this.options = options;
        this.source = source;
    }

    /** Returns whether the streams move together without an arbiter, so that the site has a {@link StreamList}. */
    boolean hasList() {
        return options.arbitration() == null && options.directories().together() != null;
    }

    /** The list comes last, because its first decision depends on the other streams. */
    List<Path> directories() throws IOException {
        final List<Path> listed = options.directories().list();
        return hasList()
                ? Stream.concat(
                                listed.stream(),
                                Stream.of(options.directories().together().resolve(StreamList.NAME)))
                        .toList()
                : listed;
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
