package io.venation.consensus.internal;

import io.venation.node.internal.Host;
import io.venation.receipt.Digest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.BiConsumer;

/**
 * Signs the frames of this node, in their order. Frames that arrive during a signature share the next one. So under load, the members check
 * fewer signatures than frames, and a single frame never waits. One thread.
 */
final class FrameSigner {
    private record Waiting(Scope scope, long number, byte[] entry, Digest id, BiConsumer<Digest, CommandFrame> then) {}

    private final Host host;
    private final Queue<Waiting> waiting = new ArrayDeque<>();

    /** Frames of the signature that is being made. */
    private int signingCount;

    FrameSigner(final Host host) {
        this.host = host;
    }

    /** Returns the number of frames without a signature. */
    int size() {
        return waiting.size() + signingCount;
    }

    /** Makes a frame from an entry of the log, and passes it on with its id. */
    void sign(final Scope scope, final byte[] entry, final BiConsumer<Digest, CommandFrame> then) {
        final long number = host.random().nextLong();
        final Digest id = CommandFrame.id(host.self(), number, entry);
        waiting.add(new Waiting(scope, number, entry, id, then));
        signNext();
    }

    private void signNext() {
        if (signingCount > 0 || waiting.isEmpty()) {
            return;
        }
        final Scope scope = waiting.peek().scope;
        final List<Waiting> frames = new ArrayList<>();
        while (frames.size() < CommandFrame.GROUP_LIMIT && !waiting.isEmpty() && scope.equals(waiting.peek().scope)) {
            frames.add(waiting.remove());
        }
        final List<Digest> group = frames.size() == 1
                ? List.of()
                : frames.stream().map(Waiting::id).toList();
        signingCount = frames.size();
        host.signer().sign(scope.statement(frames.getFirst().id, group), signature -> {
            try {
                for (final Waiting each : frames) {
                    each.then.accept(each.id, new CommandFrame(host.self(), each.number, each.entry, signature, group));
                }
            } finally { // a failure, for example of the disk, must not block all later frames
                signingCount = 0;
                signNext();
            }
        });
    }
}
