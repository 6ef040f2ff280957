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
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.AgentInvoker;

/** Sends and receives on Aeron's Java driver, without encryption and hashes. The driver has one thread, with the default idle strategy. */
@SuppressWarnings("ThreadPriorityCheck") // the applications of both hosts share the cores
final class AeronEnd implements End {
    /** The longest datagram that Ethernet does not fragment. */
    private static final int MTU = 1_472;

    private static final String ENDPOINT = "aeron:udp?endpoint=";
    private static final String CONTROL = "aeron:udp?control-mode=dynamic|control=";

    /** Its lock lasts as long as this process. The next process then deletes the directory. */
    private final ProcessDirectory directory = ProcessDirectory.create(Path.of("/dev/shm"));
    /** Null if the driver has a thread. */
    private final AgentInvoker invoker;

    private final Waiting waiting;
    private final Aeron aeron;
    private Subscription subscription;
    private FragmentHandler handler;
    private ExclusivePublication publication;

    AeronEnd(final Waiting waiting) throws IOException {
        this.waiting = waiting;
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
        subscribe(ENDPOINT + address, target);
    }

    @Override
    public void join(final String address, final Handler target) {
        subscribe(CONTROL + address, target);
    }

    private void subscribe(final String channel, final Handler target) {
        handler = (buffer, offset, length, _) -> target.onMessage(buffer, offset, length);
        subscription = aeron.addSubscription(channel, STREAM_ID);
    }

    @Override
    public void connect(final String address) {
        publication = aeron.addExclusivePublication(ENDPOINT + address, STREAM_ID);
        awaitReceivers();
    }

    @Override
    public void serve(final String address, final int receiverCount) {
        publication = aeron.addExclusivePublication(CONTROL + address + "|fc=min,g:/" + receiverCount, STREAM_ID);
    }

    @Override
    public void awaitReceivers() {
        while (!publication.isConnected() || publication.availableWindow() <= 0) {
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
        final int count = subscription.poll(handler, POLL_LIMIT);
        if (count == 0 && waiting == Waiting.SLEEP) {
            LockSupport.parkNanos(SLEEP_NS);
        }
        return count;
    }

    @Override
    public void invoke() {
        if (invoker != null) {
            invoker.invoke();
            aeron.conductorAgentInvoker().invoke();
        }
    }
}
