package io.venation.link.internal.site;

import io.venation.link.internal.wire.LinkProtocol;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.agrona.CloseHelper;

/** Keeps a {@link SiteStream} for each directory of a site. One thread, except for {@link #names}. */
final class StreamTable implements AutoCloseable {
    private final SiteContext site;
    private final Map<String, SiteStream> streams = new LinkedHashMap<>();
    private List<SiteStream> ordered = List.of();
    private volatile List<String> names = List.of();

    StreamTable(final SiteContext site) {
        this.site = site;
    }

    /** Opens and closes streams, so that they are the listed ones. */
    void list() throws IOException {
        final List<Path> directories = site.directories();
        final List<String> listed =
                directories.stream().map(LinkProtocol::streamName).toList();
        if (listed.equals(names)) {
            return;
        }
        if (!listed.isEmpty()) {
            LinkProtocol.requireStreams(listed);
        }
        final Set<String> kept = Set.copyOf(listed);
        for (final String name : names) {
            if (!kept.contains(name)) {
                streams.remove(name).close();
            }
        }
        for (final Path directory : directories) {
            streams.computeIfAbsent(LinkProtocol.streamName(directory), name -> new SiteStream(site, name, directory));
        }
        names = listed;
        ordered = List.copyOf(streams.values());
        site.onChange();
    }

    /** Returns a list that does not change. */
    List<SiteStream> all() {
        return ordered;
    }

    /** Returns null if this site has no such directory. */
    SiteStream get(final String name) {
        return streams.get(name);
    }

    List<String> names() {
        return names;
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(streams.values());
        streams.clear();
        ordered = List.of();
    }
}
