package io.venation.aeron;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.venation.message.MessageHandler;
import io.venation.receipt.ReceiptFlyweight;
import io.venation.seal.RejectReason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/** Contains the examples of this module's README. ReadmeExamplesTest runs them and compares their text. */
final class PlaneExamples {
    private PlaneExamples() {}

    // begin producer
    /** Sends numbers. One thread drives it: an AgentRunner in production, an AgentInvoker in tests. */
    static final class Producer implements Agent {
        private final FramePublication publication;
        private final FrameClaim claim = new FrameClaim();
        private long next;

        Producer(final FramePublication publication) {
            this.publication = publication;
        }

        @Override
        public int doWork() {
            final long result = publication.tryClaim(claim); // claims space in the term buffer: nothing is copied
            if (result < 0) {
                if (result == Publication.CLOSED || result == Publication.MAX_POSITION_EXCEEDED) {
                    throw new IllegalStateException(Publication.errorString(result));
                }
                return 0; // no subscriber or no space: idle, then try again
            }
            claim.frame().buffer().putLong(0, next++);
            claim.payloadLength(Long.BYTES).commit(); // seals the frame and zeroes the rest of it
            return 1;
        }

        @Override
        public String roleName() {
            return "producer";
        }
    }

    // end producer

    // begin consumer
    /** Adds numbers. onFrame receives only verified frames. */
    static final class Consumer implements Agent, FrameHandler {
        private final FrameSubscription subscription;
        private long sum;
        private long count;

        Consumer(final FrameSubscription subscription) {
            this.subscription = subscription;
        }

        @Override
        public int doWork() {
            return subscription.poll(this, 64); // one call verifies up to 64 frames
        }

        @Override
        public void onFrame(final FrameView frame, final ReceiptFlyweight receipt, final long position) {
            sum += frame.buffer().getLong(0); // valid until this method returns
            count++;
        }

        @Override
        public void onRejected(final long position, final RejectReason reason) {
            throw new IllegalStateException("at " + position + ": " + reason.sentence());
        }

        @Override
        public String roleName() {
            return "consumer";
        }
    }

    // end consumer

    static long producerAndConsumer(final long count) throws IOException {
        // begin plane
        try (LatticePlane plane = LatticePlane.launch()) { // starts its own media driver
            final Consumer consumer = new Consumer(plane.addSubscription("aeron:ipc", 10));
            final Producer producer = new Producer(plane.addPublication("aeron:ipc", 10));
            while (consumer.count < count) { // in production, each agent has its own thread
                producer.doWork();
                consumer.doWork();
            }
            return consumer.sum;
        }
        // end plane
    }

    static void externalDriver(final String directory, final Application application) throws Exception {
        // begin external
        final PlaneContext context = new PlaneContext()
                .aeronDirectoryName(directory) // or -Dvenation.aeron.dir=…
                .isOpen(true) // an external driver lets all users of the machine use UDP
                .requiresContinuity(true)
                .claimDeadlineNs(TimeUnit.SECONDS.toNanos(1));
        try (LatticePlane plane = LatticePlane.connect(context)) {
            final FrameSubscription subscription = plane.addSubscription("aeron:udp?endpoint=127.0.0.1:40456", 10);
            final FramePublication publication = plane.addPublication(
                    "aeron:udp?endpoint=127.0.0.1:40456|term-length=4m",
                    10); // the plane adds mtu=62400: five frames per datagram
            application.run(publication, subscription);
        }
        // end external
    }

    static void inDutyCycle(final Aeron aeron, final MessageHandler handler, final BooleanSupplier isRunning) {
        final IdleStrategy idle = new BackoffIdleStrategy();
        // begin client
        final PlaneContext context = new PlaneContext().aeron(aeron).usesInvoker(true);
        try (LatticePlane plane = LatticePlane.connect(context)) {
            final MessageSubscription orders = plane.addMessageSubscription("aeron:ipc", 10);
            while (isRunning.getAsBoolean()) {
                idle.idle(plane.doWork() + orders.poll(handler, 256)); // add your own work here
            }
        } // the client stays open
        // end client
    }

    static MessagePublication toSeveral(final LatticePlane plane, final String first, final String second) {
        // begin several
        final MessagePublication publication = plane.addMessagePublication("aeron:udp?control-mode=manual|fc=min", 10);
        publication.addDestination(first); // such as aeron:udp?endpoint=127.0.0.1:40456
        publication.addDestination(second);
        // end several
        return publication;
    }

    /** The rest of an example. */
    interface Application {
        void run(FramePublication publication, FrameSubscription subscription) throws Exception;
    }

    // begin batch
    /** Reads a file straight into the term buffers and sends it, 16 frames per kernel call. */
    static void send(final FileChannel file, final FramePublication publication, final IdleStrategy idle)
            throws IOException {
        final FrameBatch batch = new FrameBatch();
        long remaining = file.size();
        while (remaining > 0) {
            final int wanted = (int) Math.min(FrameBatch.LIMIT, (remaining + 12_287) / 12_288);
            if (publication.tryClaim(batch, wanted) < 0) {
                idle.idle();
                continue;
            }
            final int count = batch.count(); // can be less than wanted
            final long length = Math.min(remaining, count * 12_288L);
            batch.payloadLength(count - 1, (int) (length - (count - 1) * 12_288L));
            long read = 0;
            final ByteBuffer[] buffers = batch.byteBuffers();
            while (read < length) {
                final long n = file.read(buffers, 0, count);
                if (n < 0) {
                    batch.abort(); // the file became shorter
                    throw new IOException("end of file");
                }
                read += n;
            }
            while (batch.commit() < 0) { // only a fragmenting channel can need more than one call
                idle.idle();
            }
            remaining -= length;
        }
    }

    /** Writes received frames to a file, straight from the term buffers, up to 64 frames per system call. */
    static FrameBlockHandler writer(final FileChannel file) {
        return new FrameBlockHandler() {
            @Override
            public void onBlock(final FrameBlock block) {
                final ByteBuffer[] buffers = block.byteBuffers();
                final int last = block.count() - 1;
                for (int i = 0; i <= last; i++) {
                    buffers[i].limit(buffers[i].position() + block.payloadLength(i));
                }
                try {
                    while (buffers[last].hasRemaining()) {
                        file.write(buffers, 0, block.count());
                    }
                } catch (final IOException e) {
                    throw new UncheckedIOException(e); // blockPoll rethrows it; no other frame is lost
                }
            }

            @Override
            public void onRejected(final long position, final RejectReason reason) {
                throw new IllegalStateException("at " + position + ": " + reason.sentence());
            }
        };
    }

    // end batch

    static long manyWorkers(final long count) throws IOException {
        // begin workers
        final PlaneContext context = new PlaneContext()
                .sealWorkers(2) // or -Dvenation.seal.workers=2
                .verifyWorkers(2);
        try (LatticePlane plane = LatticePlane.launch(context)) {
            final Consumer consumer = new Consumer(plane.addSubscription("aeron:ipc", 10));
            final FramePublication publication = plane.addPublication("aeron:ipc", 10);
            final FrameBatch batch = new FrameBatch(); // one is enough: commit passes its frames to a worker
            long next = 0;
            while (next < count) {
                final int wanted = (int) Math.min(FrameBatch.LIMIT, count - next);
                if (publication.tryClaim(batch, wanted) < 0) { // no space, or all workers are busy
                    consumer.doWork();
                    continue;
                }
                for (int i = 0; i < batch.count(); i++) {
                    batch.frame(i).buffer().putLong(0, next++);
                    batch.payloadLength(i, Long.BYTES);
                }
                batch.commit(); // passes the frames to a worker and returns at once
            }
            while (publication.flush() > 0 || consumer.count < count) { // publishes the last batches
                consumer.doWork();
            }
            return consumer.sum;
        }
        // end workers
    }

    static Path copied(final Path source, final Path target) throws Exception {
        try (LatticePlane plane = LatticePlane.launch();
                FileChannel in = FileChannel.open(source);
                FileChannel out = FileChannel.open(target, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            final FrameSubscription subscription = plane.addSubscription("aeron:ipc", 10);
            final FramePublication publication = plane.addPublication("aeron:ipc", 10);
            final FrameBlockHandler writer = writer(out);
            final IdleStrategy readsMeanwhile = new IdleStrategy() {
                @Override
                public void idle(final int workCount) {
                    idle();
                }

                @Override
                public void idle() {
                    subscription.blockPoll(writer, 64);
                }

                @Override
                public void reset() {}
            };
            send(in, publication, readsMeanwhile);
            while (out.size() < in.size()) {
                subscription.blockPoll(writer, 64);
            }
        }
        return target;
    }
}
