package io.venation.link.internal.site;

import io.venation.frame.internal.PrintableText;
import io.venation.link.internal.FileErrors;
import io.venation.link.internal.JournalSearch;
import io.venation.link.internal.Worker;
import io.venation.link.internal.request.Order;
import io.venation.link.internal.wire.SiteFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/** Gives a site the streams that its {@link Group} lists, and deletes those that it lists as deleted. One thread. */
final class Catalog implements AutoCloseable {
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(5);

    private final SiteContext site;
    private final StreamTable streams;

    /** By each recorded stream that this site lacks: when it has last tried to add it. */
    private final Map<String, Long> addedNs = new HashMap<>();

    /** Removes files, which can take longer than a failover. Null before the first deletion. */
    private Worker remover;

    /** By stream: the tag of the directory that this site has run before any deletion. */
    private final Map<String, Long> livingTags = new HashMap<>();

    private final Queue<String> problems = new ConcurrentLinkedQueue<>();

    Catalog(final SiteContext site, final StreamTable streams) {
        this.site = site;
        this.streams = streams;
    }

    /**
     * Removes the streams that the list has deleted. Only a current list shows that a stream lives or is void, because a backup of a
     * deleted one must not pass for a living one.
     */
    void removeDeleted(final StreamList list, final boolean isCurrent) {
        for (String problem = problems.poll(); problem != null; problem = problems.poll()) {
            site.options.log().accept(problem);
        }
        for (final SiteStream stream : streams.all()) {
            if (stream.streamId() != null && !stream.isList()) {
                stream.attempt(() -> follow(stream, list, isCurrent));
            }
        }
        livingTags.keySet().removeIf(name -> streams.get(name) == null);
    }

    void add(final List<String> names, final long nowNs) {
        addedNs.keySet().removeIf(name -> streams.get(name) != null || !names.contains(name));
        for (final String name : names) {
            final Long lastNs = addedNs.get(name);
            if (streams.get(name) == null && (lastNs == null || nowNs - lastNs >= RETRY_NS)) {
                addedNs.put(name, nowNs);
                final String problem = tryAdd(name);
                if (lastNs == null && streams.get(name) == null) {
                    site.options
                            .log()
                            .accept(PrintableText.of(
                                    "this site cannot take over until it has the stream " + name + problem));
                }
            }
        }
    }

    private void follow(final SiteStream stream, final StreamList list, final boolean isCurrent) throws IOException {
        final SiteFacts facts = stream.served.peers.own.facts();
        final boolean isDeleted = list.isDeleted(stream.streamId()) || list.isReplaced(stream.name, stream.streamId());
        if (!isDeleted && !(isCurrent && site.group.isVoid(stream.name))) {
            if (isCurrent) {
                livingTags.put(stream.name, facts.tag());
            }
        } else if (site.options.directories().isRequired(stream.directory)) {
            stream.logOnce(
                    "the original has deleted or replaced the stream. This site keeps it, because it names the directory");
        } else if (facts.tag() != 0 && !stream.allows(Order.DELETE)) { // that command deletes it
            if (facts.ancestors().isEmpty() || Objects.equals(livingTags.get(stream.name), facts.tag())) {
                delete(stream, isDeleted);
            } else {
                setAside(stream, facts);
            }
        }
    }

    /** A copied directory that appears after the deletion can be the last backup of its stream. */
    private void setAside(final SiteStream stream, final SiteFacts facts) throws IOException {
        final Path kept =
                stream.directory.resolveSibling(".restored-" + HexFormat.of().toHexDigits(facts.tag()));
        Files.move(stream.directory, kept, StandardCopyOption.ATOMIC_MOVE);
        streams.list();
        stream.log("the stream was deleted, and this directory is a copy or a backup of it, so it is now " + kept
                + ". To use its messages again, create the stream, and write the output of: venation link read --unacknowledged "
                + kept);
    }

    /** Returns the error after a colon, or an empty text. */
    private String tryAdd(final String name) {
        try {
            if (JournalSearch.isStreamName(name)) {
                site.options.directories().add(name);
            }
            streams.list();
            return "";
        } catch (final IOException | IllegalArgumentException e) {
            return ": " + e.getMessage();
        }
    }

    /** Removes the journal of the list, so that the site copies it again. */
    void discardList(final SiteStream list, final String reason) throws IOException {
        final Deletion deletion = new Deletion(list.directory, site.env.clock());
        list.close();
        deletion.begin();
        deletion.removeFiles();
        list.log("this site copies the list of the streams again, because " + reason);
        list.wake();
    }

    private void delete(final SiteStream stream, final boolean isDeleted) {
        try {
            if (remover != null && remover.oldestTask() != Worker.NO_TASK) { // it can be using the hidden name
                return;
            }
            final Deletion deletion = new Deletion(stream.directory, site.env.clock());
            deletion.begin();
            streams.list();
            stream.log(
                    isDeleted
                            ? "deleted the stream, as its original has"
                            : "deleted an empty stream that the arbiter has never recorded");
            remover = remover == null ? site.env.workers().apply("venation-link-delete") : remover;
            remover.execute(() -> {
                try {
                    deletion.removeFiles();
                } catch (final IOException e) { // only the thread of the site may use its log
                    problems.add(FileErrors.describe(stream.directory, e)
                            + ". To remove the remaining files, run `venation link delete` for the stream");
                }
            });
        } catch (final IOException | IllegalArgumentException e) {
            stream.logOnce("cannot delete the stream, although its original has: " + e.getMessage());
        }
    }

    @Override
    public void close() {
        CloseHelper.close(remover);
    }
}
