package io.venation.file.internal.target;

import io.venation.file.internal.Owner;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.attribute.FileTime;
import java.time.Instant;

/** Describes work for the end of a copy. It waits in the record of the {@link TemporaryRecord}, so it needs no memory. */
public final class DeferredEntry {
    public enum Kind {
        /** A verified file that replaces a directory. The text is its temporary name. */
        FILE,
        LINK,
        /** The text is the path of the other name. */
        HARD_LINK,
        DIRECTORY,
        /** The original mode of a directory that was made writable. */
        READ_ONLY
    }

    public static final byte[] NO_TEXT = {};

    final Kind kind;
    public final byte[] relative;
    final byte[] text;
    public final int mode;
    /** Can be null. */
    final FileTime modified;
    /** Can be null. */
    final Owner owner;

    public DeferredEntry(
            final Kind kind,
            final byte[] relative,
            final byte[] text,
            final int mode,
            final FileTime modified,
            final Owner owner) {
        this.kind = kind;
        this.relative = relative;
        this.text = text;
        this.mode = mode;
        this.modified = modified;
        this.owner = owner;
    }

    void write(final DataOutputStream out) throws IOException {
        out.writeUTF(kind.name());
        out.writeInt(relative.length);
        out.write(relative);
        out.writeInt(text.length);
        out.write(text);
        out.writeInt(mode);
        out.writeBoolean(modified != null);
        if (modified != null) {
            final Instant time = modified.toInstant();
            out.writeLong(time.getEpochSecond());
            out.writeInt(time.getNano());
        }
        out.writeBoolean(owner != null);
        if (owner != null) {
            out.writeInt(owner.uid());
            out.writeInt(owner.gid());
        }
    }

    /** Returns the next entry, or null at the end. */
    static DeferredEntry read(final DataInputStream in) throws IOException {
        final Kind kind;
        try {
            kind = Kind.valueOf(in.readUTF());
        } catch (final EOFException _) {
            return null;
        }
        return new DeferredEntry(
                kind,
                in.readNBytes(in.readInt()),
                in.readNBytes(in.readInt()),
                in.readInt(),
                in.readBoolean() ? FileTime.from(Instant.ofEpochSecond(in.readLong(), in.readInt())) : null,
                in.readBoolean() ? new Owner(in.readInt(), in.readInt()) : null);
    }
}
