package io.venation.cli.internal.command.store;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.StoredPath;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.graph.RootKind;
import io.venation.object.ObjectReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Implements {@code venation store cat}. */
@Command(
        name = "cat",
        description = "Write the bytes of a stored file, or a range of them, to standard output.",
        footer = {"", "Example:", "  venation store cat monday/docs/a.txt --store /srv/store"})
public final class StoreCatCommand extends SingleStoreCommand {
    @Parameters(
            paramLabel = "OBJECT[/PATH]",
            converter = StoredPath.Converter.class,
            description = "A stored file, or a file in a stored directory. OBJECT is " + StoredPath.OBJECT + ".")
    private StoredPath path;

    @Option(names = "--offset", paramLabel = "BYTES", description = "First byte to write (default 0).")
    private long offset;

    @Option(
            names = "--length",
            paramLabel = "BYTES",
            description = "Maximum number of bytes to write (default: to the end).")
    private long length = Long.MAX_VALUE;

    @Override
    protected int run() throws IOException {
        if (offset < 0 || length < 0) {
            throw new ParameterException(spec().commandLine(), "--offset and --length must be at least 0");
        }
        return read((source, suite) -> {
            final StoredPath.Target target = path.resolve(source, kernels(), suite);
            if (target.kind() == RootKind.DIRECTORY || target.kind() == RootKind.TREE) {
                throw new CommandFailure(path.text() + ": is not a file but "
                        + (target.kind() == RootKind.TREE ? "an ordered map" : "a directory")
                        + ". List its entries: venation store ls --store " + location() + " " + path.text());
            }
            final ObjectReader reader = ObjectReader.verifying(source, kernels(), suite.digestAlgorithm());
            reader.open(target.root());
            reader.transferTo(offset, length, new Output());
            return VenationMain.EXIT_OK;
        });
    }

    /** Writes to standard output. */
    private final class Output implements WritableByteChannel {
        @Override
        public int write(final ByteBuffer source) {
            final byte[] bytes = new byte[source.remaining()];
            source.get(bytes);
            console().write(bytes);
            return bytes.length;
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void close() {
            // standard output stays open
        }
    }
}
