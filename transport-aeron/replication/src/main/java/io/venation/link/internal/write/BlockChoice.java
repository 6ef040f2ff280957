package io.venation.link.internal.write;

import io.venation.journal.JournalControl;
import io.venation.journal.PeerStatus;
import io.venation.journal.internal.StreamSettings;
import io.venation.link.Compression;
import io.venation.link.internal.ZstdCodec;
import io.venation.link.internal.read.MessageSearch;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.message.internal.BlockWriter;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a new writer packs blocks, and at which level. The choice is in the frames, so it reaches each site, and holds after a
 * failover.
 *
 * @param level     of compression, or {@link MessageSearch#NO_BLOCKS}.
 * @param isChanged whether the last frames have another one.
 */
record BlockChoice(int level, boolean isChanged) {
    private static final long SILENCE_MS = TimeUnit.NANOSECONDS.toMillis(LinkProtocol.SINK_SILENCE_NS);

    /** Returns the wanted choice, or that of the stream for null. Batches need blocks, which are compressed by default. */
    static BlockChoice of(
            final Path directory,
            final JournalControl control,
            final MessageSearch search,
            final Compression wanted,
            final boolean hasBatches,
            final long nowMs)
            throws IOException {
        final BlockChoice last = new BlockChoice(search.lastLevel(), false);
        final BlockChoice choice;
        final boolean isNewTopic = !control.isContentDecided() && StreamSettings.exist(directory);
        if ((hasBatches || isNewTopic) && last.level == MessageSearch.NO_BLOCKS) {
            choice = new BlockChoice(
                    Objects.requireNonNullElse(wanted, Compression.ZSTD).level(), true);
        } else {
            choice = wanted == null || wanted.equals(last.compression()) ? last : new BlockChoice(wanted.level(), true);
        }
        if (choice.level > 0) {
            ZstdCodec.load();
        }
        // A running source of an earlier release has checked the format at its start. It would pass blocks to sinks
        // that step over them.
        for (final PeerStatus peer : control.peers()) {
            if (choice.isChanged && peer.isStreaming() && peer.protocol() == 0 && nowMs - peer.heardMs() < SILENCE_MS) {
                throw new StoreException(
                        directory,
                        "an earlier release sends this journal to another site, and knows no compression. Update all sites first");
            }
        }
        return choice;
    }

    Compression compression() {
        return new Compression(Math.clamp(level, 0, Compression.LEVEL_LIMIT));
    }

    /** Returns null if messages go directly into frames. */
    BlockWriter newWriter() {
        return level == MessageSearch.NO_BLOCKS
                ? null
                : new BlockWriter(new ZstdCodec(), compression().level());
    }
}
