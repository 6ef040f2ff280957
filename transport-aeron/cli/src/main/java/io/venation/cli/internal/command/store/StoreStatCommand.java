package io.venation.cli.internal.command.store;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.Json;
import io.venation.graph.NodeVisitor;
import io.venation.graph.internal.FrameReference;
import io.venation.graph.internal.RootWalk;
import io.venation.object.FrameFault;
import io.venation.object.ReferenceKind;
import io.venation.object.internal.ReferenceVisitor;
import io.venation.receipt.Digest;
import io.venation.store.LocalView;
import io.venation.store.StoreStatistics;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;

/** Implements {@code venation store stat}. */
@Command(
        name = "stat",
        description = "Print statistics of a store.",
        footer = {"", "Example:", "  venation store stat --store /srv/store"})
public final class StoreStatCommand extends SingleStoreCommand {
    @Override
    protected int run() throws IOException {
        return read((store, suite) -> {
            final Map<String, Object> fields = new LinkedHashMap<>();
            final Objects objects = new Objects();
            final RootWalk walk = new RootWalk(store, kernels(), suite.digestAlgorithm());
            store.roots().keySet().forEach(root -> walk.walkNodes(root, objects));
            fields.put("suite", suite.label());
            final StoreStatistics statistics = store instanceof final LocalView local
                    ? local.statistics()
                    : null; // no node knows all frames of a network
            if (statistics != null) {
                fields.put("frames", statistics.frames());
                fields.put("bytes_stored", statistics.bytesStored());
                fields.put("bytes_put", statistics.bytesPut());
            }
            fields.put("roots", store.roots().size());
            fields.put("objects", objects.count);
            fields.put("object_bytes", objects.fileBytes);
            fields.put("trees", objects.treeCount);
            fields.put("tree_entries", objects.entries);
            fields.put("damaged_nodes", objects.damagedCount);
            if (statistics != null) {
                fields.put("quarantined", statistics.quarantined());
                fields.put("free_slots", statistics.freeSlots());
                fields.put("segment_bytes", statistics.segmentBytes());
                fields.put("index_bytes", statistics.indexBytes());
            }
            print(fields);
            return VenationMain.EXIT_OK;
        });
    }

    private void print(final Map<String, Object> fields) {
        if (json()) {
            console().line(Json.of(fields));
        } else {
            fields.forEach((name, value) -> console()
                    .line("%-14s %s"
                            .formatted(name, name.contains("bytes") ? Amount.of((long) value) : value.toString())));
        }
    }

    /** Counts the files, directories and ordered maps that are reachable from roots, each once. */
    private static final class Objects implements NodeVisitor {
        private long count;
        private long fileBytes;
        private long treeCount;
        private long entries;
        private long damagedCount;

        @Override
        public void onNode(final long digest, final long frame, final FrameReference node) {
            if (node.level() != ReferenceVisitor.ROOT) {
                return;
            }
            if (node.kind() == ReferenceKind.TREE) {
                treeCount++;
                entries += node.length();
            } else {
                count++;
                fileBytes += node.kind() == ReferenceKind.FILE ? node.length() : 0;
            }
        }

        @Override
        public void onDamage(final Digest digest, final FrameFault fault) {
            damagedCount++;
        }
    }
}
