package example;

import io.venation.aeron.LatticePlane;
import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.Retention;
import io.venation.link.Acknowledgement;
import io.venation.link.LinkEnd;
import io.venation.link.LinkMessageReader;
import io.venation.link.LinkMessageWriter;
import io.venation.message.MessageHandler;
import io.venation.seal.ResultCode;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;

/** One site of an account service. Its journal of deposits is its whole state. */
record Site(String name, String address, KeyDirectory keys, Path journal) {
    /** A change of the account. The client numbers its deposits in rising order. */
    record Deposit(long number, long cents) {}

    void trust(final Site other) throws IOException {
        keys.trust(other.name, other.keys.key().id(), other.address, "read:" + journal.getFileName());
    }

    /** Sends the journal to the standby site. */
    LinkEnd serve(final LatticePlane plane) throws IOException {
        return LinkEnd.source(plane, keys, address, journal);
    }

    /** Copies the journal of the active site. After a failover, deposits that only this site has move to a tail. */
    LinkEnd follow(final LatticePlane plane, final Site active) throws IOException {
        return LinkEnd.rewindingSink(plane, keys, active.name, journal);
    }

    /** Makes the copy of this site the original. Close its sink first. */
    void takeOver() throws IOException {
        FrameJournal.takeOver(journal, Kernels.select(), SystemEpochClock.INSTANCE);
    }

    Account openAccount() throws IOException {
        return new Account(LinkMessageWriter.open(journal, new Acknowledgement.Replicated(1), Retention.ALL));
    }

    static List<Deposit> read(final Path journal) throws IOException {
        final List<Deposit> deposits = new ArrayList<>();
        final MessageHandler handler = (buffer, offset, _, _) ->
                deposits.add(new Deposit(buffer.getLong(offset), buffer.getLong(offset + Long.BYTES)));
        try (LinkMessageReader reader = LinkMessageReader.open(journal)) {
            while (reader.next() < reader.end()) {
                if (reader.poll(handler, 1_000) < 0) {
                    throw new IOException(journal + ": message " + reader.next() + " cannot be read");
                }
            }
        }
        return deposits;
    }

    /** Accepts deposits at the active site. One thread. */
    static final class Account implements AutoCloseable {
        private final UnsafeBuffer message = new UnsafeBuffer(new byte[2 * Long.BYTES]);
        private final LinkMessageWriter writer;
        private long lastNumber;

        private Account(final LinkMessageWriter writer) {
            this.writer = writer;
            lastNumber = writer.recoveredPosition(); // it is replicated with the messages
        }

        /** Writes a deposit, unless the journal has it already. */
        void add(final Deposit deposit) throws IOException {
            if (deposit.number() <= lastNumber) {
                return;
            }
            message.putLong(0, deposit.number());
            message.putLong(Long.BYTES, deposit.cents());
            long ticket;
            while ((ticket = writer.offer(message, 0, message.capacity(), deposit.number()))
                    == ResultCode.BACK_PRESSURED) {
                Thread.onSpinWait();
            }
            if (ticket < 0) {
                throw new IOException(deposit + " was refused with code " + ticket);
            }
            lastNumber = deposit.number();
        }

        /** Returns the number of the last deposit that both sites have on disk. The client must keep all later ones. */
        long confirmed() {
            return writer.acknowledgedPosition();
        }

        @Override
        public void close() throws IOException {
            writer.close();
        }
    }
}
