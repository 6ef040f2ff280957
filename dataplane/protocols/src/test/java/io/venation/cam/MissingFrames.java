package io.venation.cam;

import io.venation.cam.StoreMessage.State;
import io.venation.receipt.Digest;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/** An empty disk that never receives a frame. */
class MissingFrames implements FrameHost {
    @Override
    public boolean contains(final Digest frame) {
        return false;
    }

    @Override
    public boolean hasRoom(final int count) {
        return true;
    }

    @Override
    public long count() {
        return frames(slot -> true).size();
    }

    @Override
    public List<Digest> frames(final IntPredicate slots) {
        return List.of();
    }

    @Override
    public Set<Digest> damaged() {
        return Set.of();
    }

    @Override
    public void fetch(final Digest source, final List<Digest> frames, final Runnable then) {
        then.run();
    }

    @Override
    public void free(final Collection<Digest> frames) {
        // there are none
    }

    @Override
    public void mark(final State state, final Consumer<Digest> then) {
        then.accept(null);
    }

    @Override
    public void marked(final Digest marks, final int shard, final Consumer<Set<Digest>> then) {
        // never, because the object is missing
    }
}
