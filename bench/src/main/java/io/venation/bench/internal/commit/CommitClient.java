package io.venation.bench.internal.commit;

import io.venation.bench.internal.measure.Check;
import io.venation.bench.internal.message.Lines;
import io.venation.bench.internal.message.Requests;
import io.venation.bench.internal.wan.EmulatedLine.Site;
import io.venation.log.Log;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;

/**
 * Runs the clients of a variant, or its second site if that is no command. The arguments are the variant, the site, the folder of
 * both sites, an address of the system, and the file of messages. A request has the two numbers of a {@link Load} and a
 * duration in ns. The answer has the numbers of its result.
 */
final class CommitClient {
    private CommitClient() {}

    public static void main(final String[] args) throws IOException, InterruptedException, ExecutionException {
        final Variant variant = Variant.valueOf(args[0]);
        final Site site = Site.valueOf(args[1]);
        final Path folder = Path.of(args[2]);
        final String address = args[3];
        final Path journal = CommitSites.journal(folder, site, variant);
        final Path copy = CommitSites.journal(folder, Site.B, variant);
        try (io.venation.log.Site embedded = variant == Variant.EMBEDDED ? embed(site, folder, address) : null) {
            final Log log = embedded == null ? null : embedded.log(variant.toString());
            if (site == Site.B) {
                if (variant == Variant.FLOOR) {
                    Floor.follow(journal, socketAddress(address));
                }
                Requests.serve(request -> request);
                return;
            }
            try (Committer committer = switch (variant) {
                case EMBEDDED -> LinkCommitter.ofLog(log, copy);
                case SERVICE -> LinkCommitter.ofWriter(journal, copy);
                case KAFKA -> LinkCommitter.ofKafka(address, copy);
                case POSTGRES -> new PostgresCommitter(address, folder.resolve(Postgres.PASSWORD_FILE));
                case FLOOR -> new Floor(journal, socketAddress(address));
                case FSYNC -> new Floor(journal, null);
            }) {
                serve(committer, Lines.of(args[4]).all());
            }
        }
    }

    private static io.venation.log.Site embed(final Site site, final Path folder, final String address)
            throws IOException {
        return io.venation.log.Site.builder(
                        CommitSites.journal(folder, site, Variant.EMBEDDED).getParent())
                .keys(CommitSites.keys(folder, site))
                .listen(address)
                .peer(CommitSites.other(site).name())
                .create(site == Site.A)
                .start();
    }

    private static InetSocketAddress socketAddress(final String address) {
        final int colon = address.lastIndexOf(':');
        return new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }

    private static void serve(final Committer committer, final byte[][] messages)
            throws IOException, InterruptedException, ExecutionException {
        final List<Committer.Client> clients = new ArrayList<>();
        final AtomicLong total = new AtomicLong();
        Requests.serve(request -> {
            final double[] numbers = Requests.numbers(request);
            final Load load = new Load((int) numbers[0], (int) numbers[1]);
            while (clients.size() < load.clientCount()) {
                clients.add(committer.newClient());
            }
            final long startNs = System.nanoTime();
            final Histogram delays = load.run(clients, messages, (long) numbers[2]);
            final double seconds = Math.max(numbers[2], (double) (System.nanoTime() - startNs)) / 1e9;
            Check.that(
                    committer.storedCount() == total.addAndGet(delays.getTotalCount()),
                    "the stored messages differ from the acknowledged ones");
            return delays.getValueAtPercentile(50) / 1e3 + " " + delays.getValueAtPercentile(99) / 1e3 + " "
                    + delays.getTotalCount() / seconds;
        });
    }
}
