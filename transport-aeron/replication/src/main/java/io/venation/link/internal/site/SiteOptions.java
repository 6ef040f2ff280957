package io.venation.link.internal.site;

import io.venation.journal.Retention;
import io.venation.link.internal.request.Order;
import io.venation.link.internal.request.Requests;
import java.util.function.Consumer;

/**
 * Contains the settings of a site.
 *
 * @param name          identifies it to peers without keys.
 * @param listens       false if its peers cannot connect to it.
 * @param segmentFrames of the streams that it creates.
 * @param arbitration   null without automatic failover.
 */
public record SiteOptions(
        String name,
        StreamDirectories directories,
        Requests requests,
        boolean listens,
        boolean creates,
        boolean rewinds,
        boolean restarts,
        Retention retention,
        int segmentFrames,
        ArbiterSettings arbitration,
        Consumer<String> log) {
    SiteOptions withLog(final Consumer<String> other) {
        return new SiteOptions(
                name,
                directories,
                requests,
                listens,
                creates,
                rewinds,
                restarts,
                retention,
                segmentFrames,
                arbitration,
                other);
    }

    boolean allows(final Order order) {
        return switch (order) {
            case CREATE -> creates;
            case REWIND -> rewinds;
            case RESTART -> restarts;
            case DELETE -> false;
        };
    }
}
