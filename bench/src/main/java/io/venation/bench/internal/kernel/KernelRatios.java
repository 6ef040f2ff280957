package io.venation.bench.internal.kernel;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/** Compares the kernels with the other libraries that were measured in the same run. */
final class KernelRatios {
    private static final String OFFICIAL = "peer:" + BenchKernelsCommand.OFFICIAL_BLAKE3;
    private static final String FRAME = "@12288";
    private static final int BATCH = BenchKernelsCommand.BATCH;

    private final List<KernelFigure> figures;
    private final List<String> lines = new ArrayList<>();

    private KernelRatios(final List<KernelFigure> figures) {
        this.figures = figures;
    }

    /** Returns the lines of the table. A library that was not measured is marked as absent. */
    static List<String> table(final List<KernelFigure> figures) {
        final KernelRatios ratios = new KernelRatios(figures);
        ratios.lines.add(String.format(Locale.ROOT, "%-34s %9s %7s  %s", "kernel", "GB/s", "ratio", "compared with"));
        ratios.blake3();
        ratios.r96();
        ratios.sha3();
        ratios.seal();
        return ratios.lines;
    }

    private void blake3() {
        final Optional<KernelFigure> batch = kernel("blake3", "native", BATCH);
        final Optional<KernelFigure> avx2 =
                best("blake3", figure -> figure.isa().equals("avx2"));
        row(batch, peer("blake3", OFFICIAL + FRAME), OFFICIAL + FRAME);
        row(batch, peer("blake3", OFFICIAL + "@"), OFFICIAL + " at its best");
        row(kernel("blake3", "native", 1), peer("blake3", OFFICIAL + FRAME), OFFICIAL + FRAME);
        row(avx2, peer("blake3", OFFICIAL + "-avx2" + FRAME), OFFICIAL + "-avx2" + FRAME);
        row(avx2, peer("blake3", OFFICIAL + "-avx2@"), OFFICIAL + "-avx2 at its best");
        row(
                kernel("blake3", "vector", BATCH),
                best("blake3", figure -> BenchKernelsCommand.JAVA_PEERS.contains(figure.mechanism())),
                "the fastest pure-Java library");
    }

    private void r96() {
        final Optional<KernelFigure> table = best(
                "r96",
                figure -> figure.mechanism().startsWith("peer:table")
                        || figure.mechanism().equals("scalar")
                        || figure.isa().equals("portable"));
        row(kernel("r96", "native", BATCH), table, "the best scalar table");
        row(kernel("r96", "vector", BATCH), table, "the best scalar table");
    }

    private void sha3() {
        row(kernel("sha3", "native", BATCH), peer("sha3", "peer:openssl"), "peer:openssl");
        row(kernel("sha3", "native", BATCH), peer("sha3", "peer:jdk"), "peer:jdk");
        final String xkcp = "peer:" + BenchKernelsCommand.XKCP_SHA3;
        row(kernel("sha3", "native", BATCH), peer("sha3", xkcp), xkcp);
        row(kernel("sha3", "vector", BATCH), peer("sha3", "peer:jdk"), "peer:jdk");
    }

    private void seal() {
        for (final String mechanism : List.of("native", "vector")) {
            final Optional<KernelFigure> seal = kernel("seal", mechanism, BATCH);
            final Optional<KernelFigure> blake3 = seal.flatMap(figure -> like(figure, "blake3"));
            final Optional<KernelFigure> r96 = seal.flatMap(figure -> like(figure, "r96"));
            if (seal.isPresent() && blake3.isPresent() && r96.isPresent()) {
                final double both =
                        1 / (1 / blake3.get().gbPerS() + 1 / r96.get().gbPerS());
                line(seal.get(), both, "1/(1/BLAKE3 + 1/R96)");
            }
        }
        row(kernel("seal", "vector", BATCH), kernel("seal", "native", BATCH), "the fastest native kernel");
    }

    /** Returns the fastest result of a mechanism, over all instruction sets and widths, with this batch size. */
    private Optional<KernelFigure> kernel(final String algorithm, final String mechanism, final int batch) {
        return best(algorithm, figure -> figure.mechanism().equals(mechanism) && figure.batch() == batch);
    }

    /** Returns the result of another algorithm with the same mechanism, width and batch size. */
    private Optional<KernelFigure> like(final KernelFigure other, final String algorithm) {
        return best(algorithm, figure -> KernelPlot.label(figure).equals(KernelPlot.label(other)));
    }

    private Optional<KernelFigure> peer(final String algorithm, final String prefix) {
        return best(algorithm, figure -> figure.mechanism().startsWith(prefix));
    }

    private Optional<KernelFigure> best(final String algorithm, final Predicate<KernelFigure> among) {
        return figures.stream()
                .filter(figure -> figure.algorithm().equals(algorithm))
                .filter(among)
                .max(Comparator.comparingDouble(KernelFigure::gbPerS));
    }

    private void row(final Optional<KernelFigure> measured, final Optional<KernelFigure> peer, final String peerName) {
        if (measured.isEmpty()) {
            return;
        }
        if (peer.isPresent()) {
            final String name = peer.get().mechanism();
            line(
                    measured.get(),
                    peer.get().gbPerS(),
                    peerName.equals(name) ? name : peerName + ": " + KernelPlot.label(peer.get()));
        } else {
            lines.add(String.format(
                    Locale.ROOT,
                    "%-34s %9.3f %7s  %s, absent",
                    name(measured.get()),
                    measured.get().gbPerS(),
                    "-",
                    peerName));
        }
    }

    private void line(final KernelFigure measured, final double peerGbPerS, final String peer) {
        lines.add(String.format(
                Locale.ROOT,
                "%-34s %9.3f %7.2f  %s, %.3f GB/s",
                name(measured),
                measured.gbPerS(),
                measured.gbPerS() / peerGbPerS,
                peer,
                peerGbPerS));
    }

    private static String name(final KernelFigure figure) {
        return figure.algorithm() + ' ' + KernelPlot.label(figure);
    }
}
