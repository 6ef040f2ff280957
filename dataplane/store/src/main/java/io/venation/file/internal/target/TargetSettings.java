package io.venation.file.internal.target;

import io.venation.file.FileTreeException;
import io.venation.file.internal.CopiedModes;
import io.venation.file.internal.RawPath;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** Contains the values of a {@code TargetOptions}, which documents them. One thread. */
public final class TargetSettings {
    public final BiConsumer<byte[], FileTreeException> onFailure;
    public boolean replacesKinds = true;
    /** Null if nothing is deleted. */
    public BiPredicate<byte[], Boolean> protection;

    public Consumer<byte[]> onDeleted;
    public long deleteLimit = Long.MAX_VALUE;
    public BiConsumer<byte[], String> onWarning =
            (path, text) -> CopiedModes.log(path.length == 0 ? text : RawPath.printable(path) + ": " + text);
    public boolean hasHardLinks;
    /** Null if there is no index. */
    public Path indexDirectory;

    public byte[] source = {};
    public byte[] description = {};
    public boolean refusesMistakes;
    public byte[] sourceName = {};
    public LongPredicate indexHeap = _ -> true;

    public TargetSettings(final BiConsumer<byte[], FileTreeException> onFailure) {
        this.onFailure = onFailure;
    }
}
