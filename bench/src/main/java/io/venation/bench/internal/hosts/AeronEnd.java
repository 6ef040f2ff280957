package io.venation.bench.internal.hosts;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.FragmentHandler;
import io.venation.nativehash.internal.ProcessDirectory;
import io.venation.tuning.internal.SocketBuffers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.AgentInvoker;

/** Sends and receives on Aeron's Java driver, without encryption and hashes. The driver has one thread, with the default idle strategy. */
final class AeronEnd implements End {
    /** The longest datagram that Ethernet does not fragment. */
    private static final int MTU = 1_472;

    private static final String ENDPOINT = "aeron:udp?endpoint=";

    /** Its lock lasts as long as this process. The next process then deletes the directory. */
    private final ProcessDirectory directory = ProcessDirectory.create(Path.of("/dev/shm"));
    /** Null if the driver has a thread. */
    private final AgentInvoker invoker;

    private final Aeron aeron;
    private Subscription subscription;
    private FragmentHandler handler;
    private ExclusivePublication publication;

    AeronEnd(final Waiting waiting) throws IOException {
        final boolean isInvoked = waiting == Waiting.INVOKE;
        final int bufferLength = SocketBuffers.grantedReceiveBytes(SocketBuffers.WANTED_BYTES);
        final MediaDriver driver = MediaDriver.launch(new MediaDriver.Context()
                .aeronDirectoryName(directory.path().resolve("aeron").toString())
                .threadingMode(isInvoked ? ThreadingMode.INVOKER : ThreadingMode.SHARED)
                .mtuLength(MTU)
                .termBufferSparseFile(false)
                .socketSndbufLength(bufferLength)
                .socketRcvbufLength(bufferLength)
                .initialWindowLength(bufferLength / 2));
        invoker = driver.sharedAgentInvoker();
        aeron = Aeron.connect(new Aeron.Context()
                .aeronDirectoryName(driver.aeronDirectoryName())
                .driverAgentInvoker(invoker)
                .useConductorAgentInvoker(isInvoked)
                .subscriberErrorHandler(LangUtil::rethrowUnchecked));
    }

    @Override
    public void listen(final String address, final Handler target) {
        handler = (buffer, offset, length, _) -> target.onMessage(buffer, offset, length);
        subscription = aeron.addSubscription(ENDPOINT + address, STREAM_ID);
    }

    @Override
    public void connect(final List<String> receivers) {
        publication = aeron.addExclusivePublication(ENDPOINT + receivers.getFirst(), STREAM_ID);
        while (publication.availableWindow() <= 0) {
            invoke();
            Thread.yield();
        }
    }

    @Override
    public long offer(final DirectBuffer buffer, final int offset, final int length) {
        return publication.offer(buffer, offset, length);
    }

    @Override
    public int poll() {
        return subscription.poll(handler, POLL_LIMIT);
    }

    @Override
    public void invoke() {
        if (invoker != null) {
            invoker.invoke();
            aeron.conductorAgentInvoker().invoke();
        }
    }
}
