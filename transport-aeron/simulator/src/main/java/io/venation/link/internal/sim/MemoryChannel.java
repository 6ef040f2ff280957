package io.venation.link.internal.sim;

import io.venation.aeron.internal.path.LineStatus;
import io.venation.internal.codec.link.FetchRequestEncoder;
import io.venation.internal.codec.link.FollowRequestDecoder;
import io.venation.internal.codec.link.LaneSwitchDecoder;
import io.venation.internal.codec.link.SiteReportDecoder;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.internal.codec.session.MessageHeaderEncoder;
import io.venation.link.internal.wire.Channel;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.message.internal.Delivery;
import io.venation.session.ControlWriter;
import io.venation.session.PathStatus;
import io.venation.session.Session;
import io.venation.session.SessionException;
import io.venation.session.internal.SessionHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.sbe.MessageEncoderFlyweight;

/** One end of a simulated connection. It calls its handler in the same order as a {@link Session} does. */
final class MemoryChannel implements Channel {
    private static final long HANDSHAKE_NS = TimeUnit.SECONDS.toNanos(5);
    private static final int FRAME_WINDOW = 65_536;
    private static final int MESSAGE_WINDOW = 8;

    /** A message, a part of the frame stream, or the failure with which the sender has ended. An empty one opens the channel. */
    private record Packet(long arrivalMs, UnsafeBuffer bytes, SessionException failure) {}

    final Program program;
    final Host peerHost;

    private final LinkWorld world;
    private final String peerName;
    private final long peerKey;
    private final boolean isServer;
    private final int delayMs;
    private final Function<Channel, SessionHandler> handlers;
    private final Queue<Packet> messages = new ArrayDeque<>();
    private final Queue<Packet> frames = new ArrayDeque<>();
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[ControlWriter.MESSAGE_LIMIT]);
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();

    private final BitSet otherLanes = new BitSet();
    private int sendingLane;
    private SessionHandler handler;
    private MemoryChannel other;
    private MessageEncoderFlyweight encoder;
    private boolean mayBegin = true;
    private boolean isOpen;
    private boolean isEnded;
    private boolean hasReport;
    private long activeNs;
    private long sentFrameBytes;
    private long framePosition;

    /** Creates the end of a server if the client is given. */
    MemoryChannel(
            final Program program,
            final Host peerHost,
            final Function<Channel, SessionHandler> handlers,
            final MemoryChannel client) {
        this.program = program;
        this.peerHost = peerHost;
        this.handlers = handlers;
        world = program.world;
        peerName = peerHost.name;
        peerKey = peerHost.key;
        other = client;
        isServer = client != null;
        delayMs = world.chance(50) ? 2 : 80;
        activeNs = program.host.nanoTime();
    }

    @Override
    public int doWork() {
        if (isEnded || program.mount.isKilled()) {
            return 0;
        }
        try {
            if (world.hasKeys && handler != null && (!peerName.equals(peerHost.name) || peerKey != peerHost.key)) {
                throw new SessionException(FailureCode.INTERRUPTED, peer() + " is no longer trusted");
            }
            return isOpen ? work() : connect();
        } catch (final SessionException e) {
            end(e);
        } catch (final IOException | UncheckedIOException e) {
            end(new SessionException(handler.describe(e), e));
        }
        return 1;
    }

    private int connect() throws IOException {
        if (handler == null) {
            handler = handlers.apply(this);
        }
        if (isServer) {
            isOpen = true;
            send(other.messages, new byte[0], null);
            handler.onOpen();
        } else if (other == null) {
            other = world.network.accept(this, program.host, peerHost);
            if (other != null) {
                handler.onOpen();
            }
        } else if (hasArrived(messages)) {
            messages.remove();
            isOpen = true;
        }
        if (isOpen) {
            progressed();
        }
        return isOpen ? 1 : await(HANDSHAKE_NS, "has not answered");
    }

    private int work() throws IOException {
        int work = 0;
        for (; hasArrived(messages) && !program.mount.isKilled(); work++) {
            final Packet packet = messages.element();
            if (packet.failure != null) {
                other = null;
                throw new SessionException(
                        packet.failure.code(), peer() + " reported: " + packet.failure.peerMessage());
            }
            if (!handler.isReadyFor(header.wrap(packet.bytes, 0).templateId())) {
                break;
            }
            messages.remove();
            hasReport |= header.templateId() == SiteReportDecoder.TEMPLATE_ID;
            handler.onMessage(header, packet.bytes, MessageHeaderDecoder.ENCODED_LENGTH);
        }
        return program.mount.isKilled() ? 0 : work + handler.onTurn();
    }

    private boolean hasArrived(final Queue<Packet> queue) {
        return !queue.isEmpty()
                && queue.element().arrivalMs <= world.nowMs()
                && !world.network.isCut(peerHost, program.host);
    }

    private void send(final Queue<Packet> queue, final byte[] bytes, final SessionException failure) {
        if (!program.mount.isKilled()) {
            world.network.count(bytes.length);
            queue.add(new Packet(world.nowMs() + world.random.nextInt(delayMs), new UnsafeBuffer(bytes), failure));
        }
    }

    private void end(final SessionException failure) {
        if (isEnded) {
            return;
        }
        isEnded = true;
        if (handler != null) {
            handler.release();
            if (other != null) {
                send(other.messages, new byte[0], failure);
            }
            handler.onEnd(failure);
        }
    }

    @Override
    public int flush() {
        mayBegin |= other.messages.size() < MESSAGE_WINDOW;
        return mayBegin ? 1 : 0;
    }

    @Override
    public <T extends MessageEncoderFlyweight> T begin(final T next) {
        if (!mayBegin) {
            throw new IllegalStateException("flush the last message first");
        }
        new MessageHeaderEncoder()
                .wrap(buffer, 0)
                .blockLength(next.sbeBlockLength())
                .templateId(next.sbeTemplateId())
                .schemaId(next.sbeSchemaId())
                .version(next.sbeSchemaVersion());
        next.wrap(buffer, MessageHeaderEncoder.ENCODED_LENGTH);
        encoder = next;
        return next;
    }

    @Override
    public void end() {
        mayBegin = false;
        final byte[] bytes =
                Arrays.copyOf(buffer.byteArray(), MessageHeaderEncoder.ENCODED_LENGTH + encoder.encodedLength());
        final MemoryChannel server = isServer ? this : other;
        if (encoder instanceof FetchRequestEncoder && !program.mount.isKilled()) {
            world.audit.onFetch(program.host, peerHost, new UnsafeBuffer(bytes));
        }
        if (!program.mount.isKilled() && isAudited(server, new UnsafeBuffer(bytes))) {
            world.audit.onSent(program.host, server, encoder.sbeTemplateId(), new UnsafeBuffer(bytes));
        }
        send(other.messages, bytes, null);
    }

    /** Returns whether a message belongs to a lane of the main stream. */
    private boolean isAudited(final MemoryChannel server, final DirectBuffer message) {
        if (encoder.sbeTemplateId() == LaneSwitchDecoder.TEMPLATE_ID) {
            sendingLane = new LaneSwitchDecoder()
                    .wrapAndApplyHeader(message, 0, new io.venation.internal.codec.link.MessageHeaderDecoder())
                    .lane();
        } else if (encoder.sbeTemplateId() == FollowRequestDecoder.TEMPLATE_ID) {
            final FollowRequestDecoder request = new FollowRequestDecoder()
                    .wrapAndApplyHeader(message, 0, new io.venation.internal.codec.link.MessageHeaderDecoder());
            request.skipName();
            if (!LinkProtocol.text(request.streamLength(), request::getStream).equals(Host.STREAM)) {
                server.otherLanes.set(sendingLane);
            }
        }
        return !server.otherLanes.get(sendingLane);
    }

    @Override
    public boolean offerFrames(final DirectBuffer source, final int offset, final int length) {
        if (frameWindow() <= 0) {
            return false;
        }
        for (int done = 0, count; done < length; done += count) {
            count = Math.min(length - done, 1 + world.random.nextInt(FRAME_WINDOW / 4));
            final byte[] part = new byte[count];
            source.getBytes(offset + done, part);
            send(other.frames, part, null);
        }
        sentFrameBytes += length;
        return true;
    }

    @Override
    public void pollFrames(final FrameBytes receiver) {
        while (hasArrived(frames)
                && receiver.onBytes(
                        frames.element().bytes, 0, frames.element().bytes.capacity())) {
            framePosition += frames.remove().bytes.capacity();
        }
    }

    @Override
    public int await(final long limitNs, final String fault) {
        if (isReset()) {
            throw gone();
        }
        if (program.host.nanoTime() - activeNs > limitNs) {
            throw new SessionException(FailureCode.INTERRUPTED, peer() + " " + fault);
        }
        return 0;
    }

    private boolean isReset() {
        return world.hasKeys
                && world.has(LinkFault.RESETS)
                && isOpen
                && !isServer
                && other.program.isEnded()
                && !world.network.isCut(peerHost, program.host);
    }

    @Override
    public String peer() {
        return (isServer ? "the sink at " : "the source at ") + address();
    }

    @Override
    public String address() {
        return peerHost + ":40914";
    }

    @Override
    public String node() {
        return world.hasKeys ? peerName : null;
    }

    /** Returns whether the peer has introduced its site. */
    boolean hasReport() {
        return hasReport;
    }

    /** Returns the process at the other end, or null. */
    Program peerProgram() {
        return other == null ? null : other.program;
    }

    @Override
    public PathStatus path() {
        return null;
    }

    @Override
    public void progressed() {
        activeNs = program.host.nanoTime();
    }

    @Override
    public SessionException gone() {
        return new SessionException(FailureCode.INTERRUPTED, peer() + " is gone");
    }

    @Override
    public boolean isEnded() {
        return isEnded;
    }

    @Override
    public void close() {
        if (handler == null && !isServer) {
            handler = handlers.apply(this);
        }
        end(new SessionException(FailureCode.INTERRUPTED, "interrupted"));
    }

    @Override
    public int fragmentLength() {
        return 1_376;
    }

    @Override
    public long frameWindow() {
        return other == null ? 0 : FRAME_WINDOW - (sentFrameBytes - other.framePosition);
    }

    @Override
    public void closeFrames() {}

    @Override
    public LineStatus line() {
        return null;
    }

    @Override
    public Delivery delivery(final LineStatus line) {
        return frameWindow() < FRAME_WINDOW ? Delivery.QUEUED : Delivery.CLEAR;
    }

    @Override
    public long framePosition() {
        return framePosition;
    }

    @Override
    public boolean areFramesClosed() {
        return false;
    }
}
