package io.venation.bench.internal.lan;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.FragmentAssembler;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.venation.aeron.internal.ChannelProfile;
import io.venation.bench.internal.message.Payload;
import io.venation.frame.LatticeFrame;
import io.venation.nativehash.internal.ProcessDirectory;
import io.venation.tuning.internal.SocketBuffers;
import java.io.IOException;
import java.nio.file.Path;
import org.agrona.LangUtil;

/** One end of a stream on Aeron's own Java driver, without encryption and hashes. */
final class PlainEnd implements StreamProcess.End {
    private static final int FRAGMENT_LIMIT = 512;

    private final boolean isSender;
    /** Its lock lasts as long as this process. The next process then deletes the directory. */
    private final ProcessDirectory directory;

    private final Aeron aeron;
    private final Payload payload = new Payload(LatticeFrame.LENGTH);
    private final FragmentAssembler assembler;
    private ExclusivePublication publication;
    private Subscription subscription;
    private long count;

    /** Starts a driver. A tuned one has one thread and a large window, as Venation's driver has. */
    PlainEnd(final boolean isSender, final boolean isTuned) throws IOException {
        this.isSender = isSender;
        directory = ProcessDirectory.create(Path.of("/dev/shm"));
        final String name = directory.path().resolve("aeron").toString();
        final MediaDriver.Context context =
                new MediaDriver.Context().aeronDirectoryName(name).mtuLength(ChannelProfile.NETWORK_MTU);
        if (isTuned) {
            final int bufferLength = SocketBuffers.grantedReceiveBytes(SocketBuffers.WANTED_BYTES);
            // The kernel counts a short datagram with more than its length, so a full window could overflow the buffer.
            context.threadingMode(ThreadingMode.SHARED)
                    .termBufferSparseFile(false)
                    .socketRcvbufLength(bufferLength)
                    .initialWindowLength(bufferLength / 2);
        }
        MediaDriver.launch(context);
        aeron = Aeron.connect(
                new Aeron.Context().aeronDirectoryName(name).subscriberErrorHandler(LangUtil::rethrowUnchecked));
        assembler = new FragmentAssembler(
                (buffer, offset, length, _) -> payload.checkSample(count++, buffer, offset, length));
    }

    @Override
    public String greeting() {
        return "ready";
    }

    @Override
    public void connect(final String channel, final String otherGreeting) {
        if (isSender) {
            publication = aeron.addExclusivePublication(channel, StreamProcess.STREAM_ID);
        } else {
            subscription = aeron.addSubscription(channel, StreamProcess.STREAM_ID);
        }
    }

    @Override
    public int doWork(final long limit) {
        if (!isSender) {
            return subscription.poll(assembler, FRAGMENT_LIMIT);
        }
        if (publication.offer(payload.numbered(count)) < 0) {
            return 0;
        }
        count++;
        return 1;
    }

    @Override
    public long count() {
        return count;
    }
}
