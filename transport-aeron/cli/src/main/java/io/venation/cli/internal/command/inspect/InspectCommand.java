package io.venation.cli.internal.command.inspect;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.KernelName;
import io.venation.cli.internal.option.OptionRules;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Terminal;
import io.venation.cli.internal.process.VenationCommand;
import io.venation.cli.internal.text.Json;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.journal.internal.FrameEntry;
import io.venation.journal.internal.SegmentHeader;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.security.NodeId;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.SequenceInputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code venation inspect}, which prints and verifies receipts and sealed frames. It keeps one record in
 * memory at a time.
 */
@Command(
        name = "inspect",
        description = "Print and verify receipts, sealed frames or a proof.",
        footer = {
            "",
            "FILE contains 128-byte receipts in sequence order from 0, 12,448-byte sealed frames, or a segment of a"
                    + " journal (`venation link`). The command detects the format from the first two bytes. It checks"
                    + " the fields and the order of receipts. For sealed frames it also checks the payload against the receipt. The chain head covers all"
                    + " records up to the printed one.",
            "",
            "FILE can also be a proof from `venation link prove` or `venation node tell`. The command then prints which nodes"
                    + " had the data. With --json, it prints the data too, in Base64. For a proof from `venation ledger get`,"
                    + " it prints the value, and which members have signed it.",
            "",
            "FILE can also be a receipt of a ledger that a Java program has stored. It needs --members. Compare the printed id of"
                    + " the ledger with yours.",
            "",
            "Example:",
            "  venation inspect receipts"
        })
public final class InspectCommand implements VenationCommand {
    private static final String STANDARD_INPUT = "-";
    private static final int FIRST_BYTES = 2;

    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "FILE", description = "A file, or - for standard input.")
    private String file;

    @Option(names = "--json", description = "Print one JSON object per record, each on a line.")
    private boolean json;

    @Option(
            names = "--members",
            paramLabel = "NODE",
            split = ",",
            description =
                    "Accept only a proof of a ledger with exactly these members. Then former members cannot forge it.")
    private List<String> members = List.of();

    @Option(
            names = "--trust",
            paramLabel = "members|nobody",
            defaultValue = "members",
            description =
                    "For a receipt of a ledger: whom its members trust. With members, more than half of --members must have signed."
                            + " With nobody, more than a third must (default ${DEFAULT-VALUE}).")
    private Epoch.Trust trust;

    private Console console;
    private long recordCount;
    private long badCount;
    private String firstBad;

    /** Creates the command for {@code ServiceLoader}. */
    public InspectCommand() {}

    @Override
    public Integer call() throws IOException {
        console = Console.of(spec);
        if (file.equals(STANDARD_INPUT)) {
            inspect(console.in());
        } else if (Files.isDirectory(Path.of(file))) {
            throw new CommandFailure(file + ": is a directory. Give a file");
        } else {
            try (FileChannel channel = FileChannel.open(Path.of(file), StandardOpenOption.READ)) {
                inspect(channel);
            }
        }
        if (badCount > 0) {
            throw new CommandFailure(name() + ": " + badCount + " of " + recordCount
                    + " records do not verify, the first is " + firstBad);
        }
        return VenationMain.EXIT_OK;
    }

    private void inspect(final ReadableByteChannel channel) throws IOException {
        final Set<Digest> expected = expectedMembers();
        final RecordInspector inspector = new RecordInspector(KernelName.select("auto"));
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment memory = arena.allocate(SealedFrameLayout.LENGTH, 64);
            final ByteBuffer buffer = memory.asByteBuffer();
            int present = fill(channel, buffer, FIRST_BYTES);
            if (!expected.isEmpty()
                    && (present < FIRST_BYTES || !ProofPrinter.isProofOfValue(buffer.get(0), buffer.get(1)))) {
                throw new CommandFailure(
                        name()
                                + ": neither a receipt of a ledger nor a proof from `venation ledger get`, so --members cannot check it");
            }
            final boolean isReceipt = present == FIRST_BYTES && CommitReceipt.isReceipt(buffer.get(0), buffer.get(1));
            new OptionRules(spec).unused("--trust", !isReceipt, "on a file that is no receipt of a ledger");
            if (present == FIRST_BYTES && ProofPrinter.isProof(buffer.get(0), buffer.get(1))) {
                final byte[] start = {buffer.get(0), buffer.get(1)};
                final byte[] proof = new SequenceInputStream(
                                new ByteArrayInputStream(start), Channels.newInputStream(channel))
                        .readNBytes(ProofPrinter.lengthLimit(start));
                new ProofPrinter(console, name(), json, expected, trust).print(proof);
                return;
            }
            long offset = 0;
            if (present == FIRST_BYTES && SegmentHeader.isSegment(buffer.get(0), buffer.get(1))) {
                offset = SegmentHeader.PAGE_LENGTH;
                fill(channel, buffer, SegmentHeader.PAGE_LENGTH);
                final SegmentHeader segment = segment(buffer.flip());
                inspector.begin(segment);

                if (FrameEntry.hasTable(buffer)) {
                    inspectPacked(new PackedSegmentInput(channel, segment), inspector);
                    return;
                }
                present = fill(channel, buffer.clear(), FIRST_BYTES);
            }
            final int length = present < FIRST_BYTES ? ReceiptLayout.LENGTH : recordLength(memory.address());
            while ((present = fill(channel, buffer, length)) == length) {
                print(inspector.inspect(memory.address(), length, offset));
                offset += length;
                buffer.clear();
            }
            if (present > 0) {
                printCutOff(inspector.next(), offset, present, length);
            } else if (offset == 0) {
                throw new CommandFailure(
                        name() + ": is empty, so it proves nothing. Check the command that has written it");
            }
        }
        printSummary(inspector);
    }

    private void inspectPacked(final PackedSegmentInput input, final RecordInspector inspector) throws IOException {
        final PackedSegmentInput.CutOff cutOff =
                input.read((address, offset) -> print(inspector.inspect(address, SealedFrameLayout.LENGTH, offset)));
        if (cutOff != null) {
            printCutOff(inspector.next(), cutOff.offset(), cutOff.present(), cutOff.length());
        }
        printSummary(inspector);
    }

    private void printSummary(final RecordInspector inspector) {
        if (!json) {
            console.line(recordCount + " records, " + badCount + " bad, chain head " + inspector.chainHead());
        }
    }

    private Set<Digest> expectedMembers() {
        try {
            if (members.isEmpty() && spec.commandLine().getParseResult().hasMatchedOption("--members")) {
                throw new IllegalArgumentException("give at least one node id");
            }
            return members.stream().map(id -> NodeId.parse(id).digest()).collect(Collectors.toSet());
        } catch (final IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--members: " + e.getMessage(), e);
        }
    }

    private SegmentHeader segment(final ByteBuffer page) throws IOException {
        final SegmentHeader header = SegmentHeader.decode(Path.of(name()), page);
        if (header == null) {
            throw new CommandFailure(name() + ": the header of the segment is damaged");
        }
        return header;
    }

    /**
     * Reads until the buffer contains {@code length} bytes or the input ends. Returns the number of bytes in the
     * buffer.
     */
    private static int fill(final ReadableByteChannel channel, final ByteBuffer buffer, final int length)
            throws IOException {
        buffer.limit(length);
        while (buffer.hasRemaining() && channel.read(buffer) >= 0) {
            // a read may return fewer bytes than requested
        }
        return buffer.position();
    }

    /**
     * Detects the format even if one of the two bytes is damaged: 'H' 'R' for a receipt, version 1 and kind 1 for a
     * frame.
     */
    private int recordLength(final long address) {
        final int first = OffHeap.getU8(address);
        final int second = OffHeap.getU8(address + 1);
        if (first == 'H' || second == 'R') {
            return ReceiptLayout.LENGTH;
        }
        if (first == SealedFrameLayout.VERSION || second == SealedFrameLayout.KIND_LATTICE_FRAME) {
            return SealedFrameLayout.LENGTH;
        }
        throw new CommandFailure("%s: starts with bytes %02x %02x: neither receipts (48 52) nor sealed frames (01 01)"
                .formatted(name(), first, second));
    }

    private void print(final InspectedRecord inspected) {
        Terminal.exactLine(console, json ? inspected.json() : inspected.text());
        count(inspected.isGood(), "record " + inspected.number() + ": " + inspected.verdict());
    }

    private void printCutOff(final long number, final long offset, final int present, final int length) {
        final String verdict = "cut off, " + present + " of " + length + " bytes";
        if (json) {
            record CutOff(long record, long offset, boolean isOk, String reason) {}
            console.line(Json.of(new CutOff(number, offset, false, verdict)));
        } else {
            console.line("record " + number + " at byte " + offset + ": " + verdict);
        }
        count(false, "record " + number + ": " + verdict);
    }

    private void count(final boolean isGood, final String description) {
        recordCount++;
        if (!isGood) {
            badCount++;
            firstBad = firstBad == null ? description : firstBad;
        }
    }

    private String name() {
        return file.equals(STANDARD_INPUT) ? "standard input" : file;
    }
}
