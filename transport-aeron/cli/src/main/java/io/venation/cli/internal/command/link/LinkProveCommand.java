package io.venation.cli.internal.command.link;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.Terminal;
import io.venation.cli.internal.text.Json;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.StreamContent;
import io.venation.link.FrameProof;
import io.venation.link.MessageProof;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Implements {@code venation link prove}, which writes a proof that nodes had a message or a frame on disk. */
@Command(
        name = "prove",
        description = "Write a proof that nodes had a message or a frame on disk.",
        footer = {
            "",
            "The proof contains whole frames and the signatures of the nodes. If the frames have other messages too, the"
                    + " command fails without --disclose. Anyone can check the proof offline with"
                    + " `venation inspect`. The source and its sinks sign if they use keys. With --json, the proof is"
                    + " in Base64.",
            "",
            "Example:",
            "  venation link prove /srv/orders 1204118 >proof"
        })
public final class LinkProveCommand extends StorageCommand {
    @Parameters(index = "0", paramLabel = "DIR", description = "Directory of the journal.")
    private Path directory;

    @Parameters(
            index = "1",
            paramLabel = "NUMBER",
            description = "Number of the message; in a byte stream, sequence of the frame.")
    private long number;

    @Option(names = "--frame", description = "Prove the frame with this sequence, even in a stream of messages.")
    private boolean isFrame;

    @Option(names = "--disclose", description = "Allow the proof to contain other messages. Its readers can read them.")
    private boolean isDisclosing;

    private byte[] prove() throws IOException {
        if (isMessage()) {
            return isDisclosing
                    ? MessageProof.makeDisclosing(directory, number, kernels())
                    : MessageProof.make(directory, number, kernels());
        }
        return isDisclosing
                ? FrameProof.makeDisclosing(directory, number, kernels())
                : FrameProof.make(directory, number, kernels());
    }

    private boolean isMessage() throws IOException {
        try (JournalControl control = JournalControl.open(directory)) {
            return !isFrame && control.content() == StreamContent.MESSAGES;
        }
    }

    @Override
    protected int run() throws IOException {
        if (Terminal.isTerminal(console()) && !json()) {
            throw new ParameterException(
                    spec().commandLine(), "The proof is binary. Write it to a file: append >proof to the command");
        }
        final byte[] proof = prove();
        if (json()) {
            console().line(Json.of(Map.of("proof", Base64.getEncoder().encodeToString(proof))));
        } else {
            console().write(proof);
        }
        return VenationMain.EXIT_OK;
    }
}
