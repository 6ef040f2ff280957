package io.venation.link.internal.sim;

import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.control.ControlMap;
import io.venation.link.internal.sim.disk.SimulatedDisk;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Damages the files of one site. */
final class Damage {
    private static final String CONTROL = Host.DIRECTORY + "/control";
    private static final List<String> ID_FILES = List.of(Host.DIRECTORY + "/site-0", Host.DIRECTORY + "/site-1");

    /** A running writer repairs its control file within this time. */
    static final long REPAIR_MS = 1_500;

    private static final int PAGE_LENGTH = 4_096;

    /** The positions and the first peers of {@code control} lie before this offset. */
    private static final int USED_LENGTH = 10_240;

    private final LinkWorld world;
    private final Host host;
    private final SimulatedDisk disk;

    /** All files at an earlier time. */
    private final Map<String, byte[]> backup = new TreeMap<>();

    /** The content of each file with the id after its last damage. */
    private final Map<String, byte[]> damagedIds = new TreeMap<>();

    private long backupMs;
    private Reign backupReign;

    /** Whether the directory has begun again since the backup, whose files then belong to another one. */
    private boolean isEmptied;

    private Reign backupTwinReign;

    /** The time of the last damage to the control file or a segment. */
    private long lastMs;

    private boolean wasControl;

    /** A recovery without the control file stops at a damaged frame, unless the state has recorded this end. */
    private long unrecordedEnd;

    Damage(final LinkWorld world, final Host host) {
        this.world = world;
        this.host = host;
        disk = host.disk;
        backupMs = world.soon(3_000);
    }

    void step() {
        if (world.nowMs() >= backupMs && (world.has(LinkFault.DAMAGE) || world.has(LinkFault.ROLLBACK))) {
            backupMs = world.soon(8_000);
            backupReign = host.holdings.reign;
            backupTwinReign = host.holdings.twinReign;
            isEmptied = false;
            backup.clear();
            files().forEach(file -> backup.put(file, disk.read(file)));
        }
    }

    /** The files from before a copy of the original's directory are not older versions of its files. */
    private boolean hasBackup() {
        return !backup.isEmpty() && Objects.equals(backupTwinReign, host.holdings.twinReign);
    }

    private List<String> files() {
        return disk.files(Host.DIRECTORY).stream()
                .filter(file -> !file.contains("/repair-"))
                .toList();
    }

    private void prepare(final boolean stops) {
        if (stops) {
            host.running(Program.class).forEach(world.chance(50) ? Program::stop : Program::kill);
        }
        disk.writeBack();
        host.holdings.rescan();
        host.holdings.isDamaged = true;
    }

    void damageFile() {

        final List<String> all = files();
        final List<String> segments = all.stream().filter(Holdings::isSegment).toList();
        final List<String> others =
                all.stream().filter(file -> !segments.contains(file)).toList();
        if (segments.isEmpty() || others.isEmpty()) {
            return;
        }
        final String file = switch (world.random.nextInt(6)) {
            case 0 -> segments.getLast();
            case 1, 2 -> world.any(segments);
            case 3 -> disk.exists(CONTROL) ? CONTROL : segments.getFirst();
            default -> world.any(others);
        };
        final boolean stops = world.chance(40);
        if (isWithinLimits(file)) {
            prepare(stops);
            // A process that was killed while it stopped can have torn the other state file.
            if (disk.exists(file) && (!StoredState.FILES.contains(file) || isWithinLimits(file))) {
                world.trace(host + " " + file + " is damaged: " + damage(file));
                if (ID_FILES.contains(file)) {
                    damagedIds.put(file, disk.readDurable(file));
                }
                world.roles.read(host);
            }
        }
    }

    /**
     * Returns whether a site can survive damage to a file now. It needs one of its state files, and one with its id. It also needs the
     * control file or the segments to know its end, so it must have been opened since the other one was damaged or
     * has lost writes.
     */
    private boolean isWithinLimits(final String file) {
        if (StoredState.FILES.contains(file)) {
            final List<SiteState> states = StoredState.FILES.stream()
                    .map(disk::readDurable)
                    .map(StoredState::decode)
                    .toList();
            return !states.contains(null)
                    && states.stream().allMatch(state -> state.commit == host.holdings.state.commit);
        }
        if (ID_FILES.contains(file)) {
            return isIntact(ID_FILES.get(1 - ID_FILES.indexOf(file)));
        }
        final boolean isControl = file.equals(CONTROL);
        if (!isControl && !Holdings.isSegment(file) && !Holdings.isPending(file)) {
            return true;
        }
        if (isControl && host.holdings.state.end.sequence() < unrecordedEnd) {
            return false;
        }
        final boolean needsOpening = lastMs > 0 && isControl != wasControl;
        if (needsOpening && world.nowMs() < Math.max(lastMs + REPAIR_MS, host.holdings.hiddenUntilMs)) {
            return false;
        }
        if ((needsOpening || host.hasLostPower)
                && !Command.run(
                        world,
                        host,
                        "recovery",
                        process -> FrameJournal.recover(process.directory, world.kernels, process.env.epochClock()))) {
            return false;
        }
        if (!isControl
                && (!disk.exists(CONTROL) || disk.length(CONTROL) < ControlMap.LENGTH)
                && (needsOpening || host.hasLostPower)) {
            return false; // a full disk has prevented the recovery
        }
        host.hasLostPower = false;
        wasControl = isControl;
        unrecordedEnd = isControl ? 0 : Math.max(unrecordedEnd, writtenEnd(file));
        if (!isControl && hasUnforcedFrames()) {
            host.unrecordedEnd = unrecordedEnd;
        }
        lastMs = world.nowMs();
        if (isControl && host.isLocked()) {
            host.holdings.hiddenUntilMs = lastMs + REPAIR_MS + (disk.failsForces() ? Faults.FORCES_MS : 0);
        }
        return true;
    }

    private boolean hasUnforcedFrames() {
        try (JournalControl control = JournalControl.openAsItIs(host.directory())) {
            return control.durable() < control.written();
        } catch (final IOException _) {
            return false;
        }
    }

    private boolean isIntact(final String idFile) {
        final byte[] content = disk.readDurable(idFile);
        return content != null
                && content.length > 0
                && disk.exists(idFile)
                && Arrays.equals(content, disk.read(idFile))
                && !Arrays.equals(content, damagedIds.get(idFile));
    }

    /** Returns the end of the frames in a segment that the control file shows. */
    private long writtenEnd(final String file) {
        final long limit =
                Holdings.isSegment(file) ? Holdings.firstSequence(file) + Host.SEGMENT_FRAMES : Long.MAX_VALUE;
        try (JournalControl control = JournalControl.openAsItIs(host.directory())) {
            return Math.min(limit, control.written());
        } catch (final IOException _) {
            return limit;
        }
    }

    /** A segment from before a rewind has valid frames, which only another site can show to be wrong. */
    private boolean mayBeOlder(final String file) {
        return hasBackup()
                && !isEmptied
                && backup.containsKey(file)
                && (!Holdings.isSegment(file)
                        || (Objects.equals(backupReign, host.holdings.reign)
                                ? !hasLostMessages(file)
                                : isAtPeer(file)));
    }

    /** A loss of power has the effect of a rewind on frames that were not durable. */
    private boolean hasLostMessages(final String file) {
        final BitSet lost = lacking(file);
        lost.andNot(host.holdings.everDurable);
        return !lost.isEmpty();
    }

    /** Returns the messages that only the backup of a segment has. */
    private BitSet lacking(final String file) {
        final BitSet lost = new BitSet();
        final BitSet present = new BitSet();
        world.messages.find(backup.get(file), lost);
        world.messages.find(disk.read(file), present);
        lost.andNot(present);
        return lost;
    }

    private boolean isAtPeer(final String file) {
        final long limit = Holdings.firstSequence(file) + Host.SEGMENT_FRAMES;
        return world.peers(host).stream()
                .anyMatch(peer -> host.holdings.reign.equals(peer.holdings.reign)
                        && peer.disk.files(Host.DIRECTORY).stream()
                                .anyMatch(later -> Holdings.isSegment(later) && Holdings.firstSequence(later) == limit)
                        && peer.disk.exists(file));
    }

    private String damage(final String file) {
        final byte[] content = disk.read(file);
        final int kind = world.random.nextInt(8);
        final int offset = offset(file, content);
        if (kind == 0 || content.length == 0) {
            disk.delete(file);
            return "deleted";
        }
        if (kind == 1) {
            disk.truncate(file, offset);
            return "truncated to " + offset + " of " + content.length + " bytes";
        }
        if (kind == 2) {
            final int start = offset - offset % PAGE_LENGTH;
            disk.overwrite(file, start, new byte[Math.min(PAGE_LENGTH, content.length - start)]);
            return "zeroes from " + start;
        }
        if (kind == 3 && mayBeOlder(file)) {
            if (Holdings.isSegment(file)
                    && !Objects.equals(backupReign, host.holdings.reign)
                    && !lacking(file).isEmpty()) {
                host.holdings.staleSegment = file;
                host.holdings.staleIds.or(lacking(file));
            }
            if (world.chance(50)) {
                disk.replace(file, backup.get(file));
                return "replaced by an older version";
            }
            disk.truncate(file, backup.get(file).length);
            disk.overwrite(file, 0, backup.get(file));
            return "overwritten by an older version";
        }
        final int bit = world.random.nextInt(Byte.SIZE);
        disk.overwrite(file, offset, new byte[] {(byte) (content[offset] ^ 1 << bit)});
        return "bit " + bit + " of byte " + offset;
    }

    /** Most of a header and of {@code control} is unused, so it prefers the fields at the start of a page or of a peer. */
    private int offset(final String file, final byte[] content) {
        final int any = world.random.nextInt(1 << 30);
        final int field = world.random.nextInt(3) * PAGE_LENGTH
                + (world.chance(70) ? 0 : 512 * world.random.nextInt(4))
                + Long.BYTES * world.random.nextInt(world.chance(50) ? 16 : 48)
                + (world.chance(70) ? 0 : world.random.nextInt(Long.BYTES));
        final int length =
                file.endsWith("/control") && world.chance(90) ? Math.min(USED_LENGTH, content.length) : content.length;
        return (world.chance(file.endsWith("/control") ? 80 : 40) ? field : any) % Math.max(1, length);
    }

    void rollBack() {
        if (hasBackup() && world.hosts.stream().allMatch(other -> other.holdings.reign != null)) {
            prepare(true);
            world.trace(host + " gets an older directory");
            disk.delete(Host.DIRECTORY);
            isEmptied = world.hasService && !world.chance(70);
            if (!isEmptied) {
                backup.forEach(disk::replace);
            }
            world.roles.onRollback(host);
        }
    }
}
