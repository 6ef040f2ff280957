package io.venation.bench.internal.kernel;

import io.venation.cli.CommandFailure;
import io.venation.cli.Json;
import io.venation.cli.VenationCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Draws saved kernel results as a chart: {@code venation bench plot}. */
@Command(name = "plot", description = "Draw a chart of saved `venation bench kernels --json` results.")
public final class BenchPlotCommand implements VenationCommand {
    @Parameters(index = "0", paramLabel = "RESULTS.json", description = "Output of `venation bench kernels --json`.")
    private Path results;

    @Parameters(index = "1", paramLabel = "FILE.svg", description = "The chart. An existing file is overwritten.")
    private Path plot;

    /** Called by picocli. */
    public BenchPlotCommand() {}

    @Override
    public Integer call() throws IOException {
        Files.writeString(plot, svg(results));
        return 0;
    }

    /** Returns the chart of a file of results. */
    public static String svg(final Path results) throws IOException {
        return KernelPlot.svg(read(results));
    }

    private static List<KernelFigure> read(final Path results) throws IOException {
        final String text = Files.readString(results);
        try {
            final List<KernelFigure> figures = Json.parseList(KernelFigure.class, text);
            if (figures != null
                    && !figures.isEmpty()
                    && figures.stream().allMatch(figure -> figure != null && figure.isComplete())) {
                return figures;
            }
        } catch (final IOException e) {
            throw notFigures(results, e);
        }
        throw notFigures(results, null);
    }

    private static CommandFailure notFigures(final Path results, final Exception cause) {
        return new CommandFailure(
                results + ": not the output of `venation bench kernels --json`. Save the results first: "
                        + "venation bench kernels --json > RESULTS.json",
                cause);
    }

    static void write(final List<KernelFigure> figures, final Path plot) throws IOException {
        Files.writeString(plot, KernelPlot.svg(figures));
    }
}
