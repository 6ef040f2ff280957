package io.venation.link.internal.sim.disk;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The native memory that all mappings of a file share. */
final class Mapping {
    final RegularFile file;
    final MemorySegment memory;
    private final Arena arena = Arena.ofConfined();
    private final List<View> views = new ArrayList<>();

    private record View(Mount mount, MemorySegment.Scope scope) {}

    Mapping(final RegularFile file, final long length) {
        this.file = file;
        memory = arena.allocate((long) Pages.count(length) * Pages.PAGE_LENGTH, Pages.PAGE_LENGTH);
    }

    MemorySegment view(final Mount mount, final long length, final Arena owner) {
        views.removeIf(view -> !view.scope.isAlive());
        views.add(new View(mount, owner.scope()));
        return memory.asSlice(0, length).reinterpret(owner, null);
    }

    boolean isUsedBy(final Predicate<Mount> mounts) {
        return views.stream().anyMatch(view -> view.scope.isAlive() && mounts.test(view.mount));
    }

    void free() {
        arena.close();
    }
}
