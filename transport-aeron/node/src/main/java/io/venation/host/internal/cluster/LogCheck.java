package io.venation.host.internal.cluster;

import io.aeron.Aeron;
import io.aeron.cluster.NodeStateFile;
import io.aeron.cluster.RecordingLog;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.FrameDescriptor;
import io.venation.ledger.internal.MemberRecord;
import io.venation.ledger.internal.MemberRecord.LogMark;
import io.venation.store.internal.StoreFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.agrona.IoUtil;

/**
 * Verifies the logs of a ledger before Aeron opens them. With a damaged log, a member could win an election, or help a lagging member to
 * win it. The others would then copy the damage, or delete their own entries. So this class renames a damaged log, and the member counts
 * as one that has lost it.
 */
public final class LogCheck {
    /** Start of the names of directories with damaged files. The node never reads them again. */
    public static final String LOST = "lost-";

    static final String TERMS = "recording.log";
    /** Most terms between the last one of a log and a vote. All members would write an entry for each term in between. */
    private static final long TERM_GAP_LIMIT = 1 << 14;

    private final Path directory;
    private final Path archive;
    private final MemberRecord record;
    private final Map<File, String> causes = new HashMap<>();
    /** The files of the archive that are undamaged. */
    private final Set<Path> verified = new HashSet<>();
    /** The recordings that are not checked yet. */
    private Map<Long, LogRecording> recordings = new HashMap<>();

    private LogCheck(final Path directory, final MemberRecord record) {
        this.directory = directory;
        this.record = record;
        archive = directory.resolve(ClusterSite.ARCHIVE);
    }

    /**
     * Checks all logs, and sets the damaged ones aside.
     *
     * @param directory of the ledger.
     * @param record    tells how long each log must be.
     * @return by damaged log: the file and its problem.
     */
    static Map<File, String> run(final Path directory, final MemberRecord record) throws IOException {
        final LogCheck check = new LogCheck(directory, record);
        check.verifyLogs();
        check.moveUnverified();
        return check.causes;
    }

    private void verifyLogs() throws IOException {
        DamagedFileException catalogDamage = null;
        try {
            recordings = ArchiveCatalog.read(archive);
            verified.add(archive.resolve(ArchiveCatalog.NAME));
        } catch (final DamagedFileException e) {
            catalogDamage = e;
        }
        for (final File log : EpochMember.logs(directory)) {
            try {
                if (catalogDamage != null && new File(log, TERMS).exists()) { // otherwise its member has never run
                    throw catalogDamage;
                }
                verify(log);
            } catch (final DamagedFileException e) {
                causes.put(log, e.getMessage());
                setAside(log);
            }
        }
    }

    private void verify(final File log) throws IOException {
        final LogMark mark = record.signedIn(EpochMember.epochNumber(log), EpochMember.attempt(log))
                .map(MemberRecord.Signed::mark)
                .orElse(LogMark.START);
        final Path file = log.toPath().resolve(TERMS);
        final List<RecordingLog.Entry> terms = terms(file);
        if (terms.isEmpty()) {
            if (!mark.equals(LogMark.START)) {
                throw new DamagedFileException(file, "is missing or empty");
            }
            verifyVote(log, Aeron.NULL_VALUE);
            return;
        }
        final RecordingLog.Entry last = terms.getLast();
        verifyVote(log, last.leadershipTermId);
        final LogRecording recording = recordings.remove(last.recordingId);
        if (recording == null) {
            throw new DamagedFileException(file, "does not match " + archive.resolve(ArchiveCatalog.NAME));
        }
        final LogRecording.Extent extent = recording.verify(mark);
        final long end = last.logPosition == Aeron.NULL_VALUE ? last.termBaseLogPosition : last.logPosition;
        if (last.leadershipTermId < extent.markedTerm()
                || end < 0
                || end > extent.length()
                || end % FrameDescriptor.FRAME_ALIGNMENT != 0) {
            throw new DamagedFileException(file, "does not match the entries in " + archive);
        }
        verified.addAll(extent.files());
    }

    /** Reads the terms of Raft. The file has no checksum, but each term must begin at the end of the one before. */
    private static List<RecordingLog.Entry> terms(final Path file) throws IOException {
        if (!Files.exists(file)) {
            return List.of();
        }
        final List<RecordingLog.Entry> terms;
        try (RecordingLog log = new RecordingLog(file.getParent().toFile(), false)) {
            terms = List.copyOf(log.entries());
        } catch (final AeronException | IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new DamagedFileException(file, "is damaged");
        }
        long length = 0;
        for (int i = 0; i < terms.size(); i++) {
            final RecordingLog.Entry term = terms.get(i);
            if (!term.isValid
                    || term.type != RecordingLog.ENTRY_TYPE_TERM
                    || term.serviceId != Aeron.NULL_VALUE
                    || term.leadershipTermId != i
                    || term.termBaseLogPosition != (i == 0 ? 0 : terms.get(i - 1).logPosition)) {
                throw new DamagedFileException(file, "is damaged at term " + i);
            }
            length += term.length();
        }
        if (length != Files.size(file)) {
            throw new DamagedFileException(file, "is truncated");
        }
        return terms;
    }

    private static void verifyVote(final File log, final long lastTerm) throws IOException {
        final Path file = log.toPath().resolve(NodeStateFile.FILENAME);
        if (!Files.exists(file)) {
            if (lastTerm != Aeron.NULL_VALUE) {
                throw new DamagedFileException(file, "is missing");
            }
            return;
        }
        if (lastTerm == Aeron.NULL_VALUE && isBlank(file)) {
            Files.delete(file); // a crash or a full disk has interrupted the first start
            return;
        }
        try (NodeStateFile state = new NodeStateFile(log, false, 0)) {
            final long term = state.candidateTerm().candidateTermId();
            if (term < Aeron.NULL_VALUE || term > lastTerm + TERM_GAP_LIMIT) {
                throw new DamagedFileException(file, "has the impossible term " + term);
            }
        } catch (final AeronException
                | IllegalStateException
                | IllegalArgumentException
                | IndexOutOfBoundsException e) {
            throw new DamagedFileException(file, "is damaged");
        }
    }

    private static boolean isBlank(final Path file) throws IOException {
        final byte[] bytes = Files.readAllBytes(file);
        return LogRecording.isZero(bytes, 0, bytes.length);
    }

    /** Also moves segments that belong to no log. A new recording could get their names, and the archive refuses a torn one. */
    private void moveUnverified() throws IOException {
        if (Files.notExists(archive)) {
            return;
        }
        final List<Path> damaged;
        try (Stream<Path> files = Files.list(archive)) {
            damaged = files.filter(file -> file.endsWith(ArchiveCatalog.NAME)
                            || file.toString().endsWith(".rec"))
                    .filter(file -> !verified.contains(file))
                    .toList();
        }
        if (!damaged.isEmpty()) {
            final Path lost = Files.createTempDirectory(directory, LOST + ClusterSite.ARCHIVE + "-");
            for (final Path file : damaged) {
                Files.move(file, lost.resolve(file.getFileName()));
            }
            for (final Path changed : List.of(lost, directory, archive)) {
                StoreFiles.PLAIN.forceDirectory(changed);
            }
        }
    }

    /** Renames the directory of a log. If the archive was only not mounted, an operator can rename it back. */
    static void setAside(final File log) throws IOException {
        final Path lost = log.toPath().resolveSibling(LOST + log.getName());
        IoUtil.delete(lost.toFile(), true);
        Files.move(log.toPath(), lost);
        StoreFiles.PLAIN.forceDirectory(lost.getParent());
    }
}
