package io.venation.file.internal;

import io.venation.file.internal.source.AccessControlList;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Map;

/**
 * Contains the attributes of a file or directory at one moment. If two states from before and after a read are equal,
 * and {@link EntryState#mayChangeUnseen} was false before, the file has not changed in between.
 *
 * @param size     bytes.
 * @param mode     permission bits with sticky, setgid and setuid.
 * @param modified time of the last change of the content.
 * @param changed  time of the last change of content or attributes.
 * @param inode    identifies the file.
 */
public record FileState(long size, int mode, Instant modified, FileTime changed, long inode) {
    private static final boolean IS_LINUX = "Linux".equals(System.getProperty("os.name"));
    private static final String ATTRIBUTES = "unix:size,lastModifiedTime,ctime,ino,mode";

    public static FileState of(final Path path, final LinkOption... options) throws IOException {
        final Map<String, Object> attributes = Files.readAttributes(path, ATTRIBUTES, options);
        return new FileState(
                (long) attributes.get("size"),
                (int) attributes.get("mode") & 07777,
                ((FileTime) attributes.get("lastModifiedTime")).toInstant(),
                (FileTime) attributes.get("ctime"),
                (long) attributes.get("ino"));
    }

    /** Returns the mode without the rights that a POSIX access control list of this file denies to some user. Reads it only on Linux. */
    public int modeWithoutAcl(final Path path) throws IOException {
        return IS_LINUX ? AccessControlList.limit(path, mode) : mode;
    }
}
