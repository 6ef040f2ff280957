package io.venation.cli;

import io.aeron.Aeron;
import io.aeron.FragmentAssembler;
import io.aeron.Subscription;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.Agent;

/** Copies the messages of an IPC stream. The driver closes its subscription. */
final class Tap implements Agent {
    private final List<byte[]> messages = new ArrayList<>();
    private final Subscription subscription;
    private final FragmentAssembler assembler = new FragmentAssembler((buffer, offset, length, _) -> {
        final byte[] message = new byte[length];
        buffer.getBytes(offset, message);
        messages.add(message);
    });

    Tap(final Aeron aeron, final int streamId) {
        subscription = aeron.addSubscription("aeron:ipc", streamId);
    }

    List<byte[]> messages() {
        return List.copyOf(messages);
    }

    @Override
    public int doWork() {
        return subscription.poll(assembler, Integer.MAX_VALUE);
    }

    @Override
    public String roleName() {
        return "tap";
    }
}
