package io.venation.link.internal.sim.disk;

import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.ProviderMismatchException;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/** A path of one mount. The working directory is the root. */
record DiskPath(DiskFileSystem system, boolean isAbsolute, List<String> names) implements Path {
    static DiskPath parse(final DiskFileSystem system, final String text) {
        return new DiskPath(system, text.startsWith("/"), split(text));
    }

    static List<String> split(final String text) {
        final List<String> names = new ArrayList<>(4);
        for (int start = 0, end; start < text.length(); start = end + 1) {
            final int slash = text.indexOf('/', start);
            end = slash < 0 ? text.length() : slash;
            if (end > start) {
                names.add(text.substring(start, end));
            }
        }
        return names;
    }

    static DiskPath of(final Path path) {
        if (path instanceof final DiskPath own) {
            return own;
        }
        throw new ProviderMismatchException(path.toString());
    }

    @Override
    public FileSystem getFileSystem() {
        return system;
    }

    @Override
    public Path getRoot() {
        return isAbsolute ? new DiskPath(system, true, List.of()) : null;
    }

    @Override
    public Path getFileName() {
        return names.isEmpty() ? null : getName(names.size() - 1);
    }

    @Override
    public Path getParent() {
        return names.size() > (isAbsolute ? 0 : 1)
                ? new DiskPath(system, isAbsolute, names.subList(0, names.size() - 1))
                : null;
    }

    @Override
    public int getNameCount() {
        return names.size();
    }

    @Override
    public Path getName(final int index) {
        return subpath(index, index + 1);
    }

    @Override
    public Path subpath(final int begin, final int end) {
        if (begin < 0 || begin >= end || end > names.size()) {
            throw new IllegalArgumentException("begin=" + begin + ", end=" + end + ": not in " + this);
        }
        return new DiskPath(system, false, names.subList(begin, end));
    }

    @Override
    public boolean startsWith(final Path other) {
        return other instanceof final DiskPath path
                && path.names.size() <= names.size()
                && path.equals(new DiskPath(system, isAbsolute, names.subList(0, path.names.size())));
    }

    @Override
    public boolean endsWith(final Path other) {
        final int first = names.size() - other.getNameCount();
        return equals(other)
                || (first >= 0
                        && first < names.size()
                        && subpath(first, names.size()).equals(other));
    }

    @Override
    public DiskPath normalize() {
        if (!names.contains(".") && !names.contains("..")) {
            return this;
        }
        final List<String> normal = new ArrayList<>();
        for (final String name : names) {
            if (name.equals("..") && !normal.isEmpty() && !normal.getLast().equals("..")) {
                normal.removeLast();
            } else if (!name.equals(".") && !(isAbsolute && name.equals(".."))) {
                normal.add(name);
            }
        }
        return new DiskPath(system, isAbsolute, normal);
    }

    @Override
    public Path resolve(final Path other) {
        final List<String> all = new ArrayList<>(names);
        all.addAll(of(other).names);
        return other.isAbsolute() ? other : new DiskPath(system, isAbsolute, all);
    }

    @Override
    public Path relativize(final Path other) {
        if (other.isAbsolute() != isAbsolute) {
            throw new IllegalArgumentException("only one is absolute: " + this + ", " + other);
        }
        final List<String> target = of(other).names;
        final int mismatch = Arrays.mismatch(names.toArray(), target.toArray());
        final int common = mismatch < 0 ? names.size() : mismatch;
        final List<String> steps = new ArrayList<>(Collections.nCopies(names.size() - common, ".."));
        steps.addAll(target.subList(common, target.size()));
        return new DiskPath(system, false, steps);
    }

    @Override
    public DiskPath toAbsolutePath() {
        return new DiskPath(system, true, names);
    }

    @Override
    public Path toRealPath(final LinkOption... options) throws IOException {
        system.provider().checkAccess(this);
        return toAbsolutePath().normalize();
    }

    @Override
    public int compareTo(final Path other) {
        return toString().compareTo(other.toString());
    }

    @Override
    public boolean equals(final Object other) {
        return other instanceof final DiskPath path
                && system == path.system
                && isAbsolute == path.isAbsolute
                && names.equals(path.names);
    }

    /** Omits the file system, whose hash differs between runs. */
    @Override
    public int hashCode() {
        return names.hashCode();
    }

    @Override
    public String toString() {
        return (isAbsolute ? "/" : "") + String.join("/", names);
    }

    @Override
    public URI toUri() {
        throw new UnsupportedOperationException();
    }

    @Override
    public WatchKey register(
            final WatchService watcher, final WatchEvent.Kind<?>[] events, final WatchEvent.Modifier... modifiers) {
        throw new UnsupportedOperationException();
    }
}
