package io.venation.link.internal.sim;

import io.venation.journal.internal.Fields;
import io.venation.journal.internal.SiteState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.zip.CRC32C;

/** Leaves the sites as release 0.3.0 would, so that they must convert its record while the faults continue. */
final class FormerRelease {
    /** "VENARBI" and the version. */
    private static final long MAGIC = 0x56454e4152424901L;

    private FormerRelease() {}

    /** Kills the services, removes their lists, and returns a record of version 1 with the present set. Does nothing while the original changes. */
    static Optional<byte[]> restore(final LinkWorld world) {
        final List<Host> members = world.setAudit.members();
        final SiteState state = members.isEmpty() ? null : StoredState.readDurable(members.getFirst().disk);
        if (state == null
                || !state.isWritable()
                || state.members.size() == 0
                || !world.setAudit.isRecorded(state.epoch())
                || world.hosts.stream().anyMatch(host -> host.diskDiedMs != Long.MAX_VALUE)) {
            return Optional.empty();
        }
        final List<Long> tags = new ArrayList<>(List.of(state.members.directory()));
        members.stream()
                .map(host -> host.holdings.state)
                .filter(other -> other != null
                        && other.members != null
                        && other.members.health().isMember())
                .map(other -> other.members.directory())
                .filter(state.members.awaited()::contains)
                .forEach(tags::add);
        world.trace("the sites have run an earlier release, with a set of " + tags.size());
        for (final Host host : world.hosts) {
            host.running(Program.class).forEach(Program::kill);
            host.disk.delete(SecondStream.LIST);
        }
        world.any(world.hosts).downUntilMs = world.soon(3_000);
        try {
            return Optional.of(encode(state, tags));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] encode(final SiteState state, final List<Long> tags) throws IOException {
        final byte[] bytes = Fields.encode(out -> {
            out.writeLong(MAGIC);
            out.writeInt(0);
            Fields.writeId(out, UUID.randomUUID());
            out.writeLong(tags.getFirst());
            out.writeBoolean(false);
            out.writeShort(1);
            out.writeUTF(Host.STREAM);
            out.writeLong(state.streamId().getLeastSignificantBits());
            out.writeLong(1);
            Fields.writeId(out, state.epoch().id());
            out.writeLong(state.epoch().sequence());
            out.writeByte(tags.size());
            for (final long tag : tags) {
                out.writeLong(tag);
            }
            out.writeShort(0);
        });
        final int contentOffset = Long.BYTES + Integer.BYTES;
        final CRC32C crc = new CRC32C();
        crc.update(bytes, contentOffset, bytes.length - contentOffset);
        return ByteBuffer.wrap(bytes).putInt(Long.BYTES, (int) crc.getValue()).array();
    }
}
