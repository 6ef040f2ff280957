package io.venation.file.internal;

import io.venation.store.internal.LibC;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;

/** Contains the groups that this process can give to its files. Any thread. */
public final class OwnGroups {
    private static final boolean IS_ROOT = LibC.call("geteuid") == 0;
    private static final int[] GROUPS = read();

    private OwnGroups() {}

    private static int[] read() {
        final int[] groups = new int[LibC.call("getgroups", 0, 0) + 1];
        LibC.call("getgroups", groups.length, MemorySegment.ofArray(groups));
        groups[groups.length - 1] = LibC.call("getegid");
        Arrays.sort(groups);
        return groups;
    }

    public static boolean contains(final int gid) {
        return IS_ROOT || Arrays.binarySearch(GROUPS, gid) >= 0;
    }
}
