package example;

import example.Site.Account;
import example.Site.Deposit;
import io.venation.aeron.LatticePlane;
import io.venation.link.LinkEnd;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;
import org.agrona.IoUtil;

/** Fails a service over from site A to site B and back, and checks that no deposit is lost or repeated. */
public final class Standby {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private Standby() {}

    public static void main(final String[] args) throws Exception {
        final Path folder = Files.createTempDirectory("standby");
        try (LatticePlane planeA = LatticePlane.launch();
                LatticePlane planeB = LatticePlane.launch()) {
            final Site a = site(folder, "site-a");
            final Site b = site(folder, "site-b");
            a.trust(b);
            b.trust(a);

            try (LinkEnd _ = a.serve(planeA);
                    LinkEnd _ = b.follow(planeB, a);
                    Account account = a.openAccount()) {
                send(account, 100);
                awaitConfirmed(account, 100);
            }
            try (Account account = a.openAccount()) { // the link is down
                send(account, 120);
            }
            check("A has failed", a.journal(), 1, 120);
            check("B takes over", b.journal(), 1, 100);

            b.takeOver();
            try (LinkEnd _ = b.serve(planeB);
                    Account account = b.openAccount()) {
                send(account, 200);
                try (LinkEnd _ = a.follow(planeA, b)) {
                    awaitConfirmed(account, 200);
                }
            }
            check("A has returned", a.journal(), 1, 200);
            try (DirectoryStream<Path> tails = Files.newDirectoryStream(a.journal(), "tail-*")) {
                check("A has set aside", tails.iterator().next(), 101, 120);
            }

            a.takeOver();
            try (LinkEnd _ = a.serve(planeA);
                    LinkEnd _ = b.follow(planeB, a);
                    Account account = a.openAccount()) {
                send(account, 300);
                awaitConfirmed(account, 300);
            }
            check("A is active again", a.journal(), 1, 300);
            check("B is the standby", b.journal(), 1, 300);
        } finally {
            IoUtil.delete(folder.toFile(), true);
        }
    }

    private static Site site(final Path folder, final String name) throws IOException {
        final Path home = folder.resolve(name);
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            final String address = "127.0.0.1:" + free.getLocalPort();
            return new Site(name, address, new KeyDirectory(home.resolve("keys")), home.resolve("deposits"));
        }
    }

    private static List<Deposit> deposits(final long first, final long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(number -> new Deposit(number, 5 * number))
                .toList();
    }

    /** The client repeats all earlier deposits. It would be enough to repeat the unconfirmed ones. */
    private static void send(final Account account, final long last) throws IOException {
        for (final Deposit deposit : deposits(1, last)) {
            account.add(deposit);
        }
    }

    private static void awaitConfirmed(final Account account, final long number) throws InterruptedException {
        final Instant deadline = Instant.now().plus(TIMEOUT);
        while (account.confirmed() < number) {
            if (Instant.now().isAfter(deadline)) {
                throw new IllegalStateException("the standby has not confirmed deposit " + number);
            }
            Thread.sleep(10);
        }
    }

    private static void check(final String step, final Path journal, final long first, final long last)
            throws IOException {
        final List<Deposit> found = Site.read(journal);
        if (!found.equals(deposits(first, last))) {
            throw new IllegalStateException(step + ": expected deposits " + first + " to " + last + ", not " + found);
        }
        final long cents = found.stream().mapToLong(Deposit::cents).sum();
        System.out.println(step + ": deposits " + first + " to " + last + ", each once, " + cents + " cents");
    }
}
