package io.venation.file;

import io.venation.store.internal.LibC;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Calls symlink(2). The text of a link can contain any bytes. A {@link Path} cannot represent it, because it removes
 * repeated slashes. Any thread.
 */
final class SymbolicLink {
    private SymbolicLink() {}

    /**
     * Creates a symbolic link.
     *
     * @param link absolute path that does not exist.
     * @param text not empty, without NUL.
     * @throws IOException if the system refuses, with its reason.
     */
    static void create(final Path link, final byte[] text) throws IOException {
        LibC.require(LibC.call("symlink", text, RawPath.bytes(link)), link);
    }
}
