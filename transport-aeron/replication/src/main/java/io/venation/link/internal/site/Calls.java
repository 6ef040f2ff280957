package io.venation.link.internal.site;

import io.venation.journal.JournalControl;
import io.venation.link.internal.FileErrors;
import io.venation.link.internal.request.Answer;
import io.venation.link.internal.request.Call;
import io.venation.link.internal.request.Order;
import io.venation.link.internal.request.Request;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Takes the requests that arrive for one stream, and passes each to the part that answers it. One thread, except for {@link #receive}. */
final class Calls implements AutoCloseable {
    private final StreamContext stream;
    private final RoleChanges roles;
    private final OrderCalls orders;
    private final Queue<Call> arrived = new ConcurrentLinkedQueue<>();

    Calls(final StreamContext stream, final RoleChanges roles) {
        this.stream = stream;
        this.roles = roles;
        orders = new OrderCalls(stream);
    }

    void receive(final Call call) {
        arrived.add(call);
        stream.site.announce();
        stream.site.env.turns().wake();
    }

    /** Answers the waiting commands. Returns whether the stream must decide again. Allocates nothing without a command. */
    boolean update(final long nowNs) {
        final boolean hasOtherOrders = !orders.isEmpty() && orders.update(nowNs);
        final boolean hasOtherIntent = roles.hasCalls() && roles.update(nowNs);
        return hasOtherOrders || hasOtherIntent || !arrived.isEmpty();
    }

    /** Takes the new requests. Call it after each attempt to open the journal. */
    void accept(final long nowNs) {
        for (Call call = arrived.poll(); call != null; call = arrived.poll()) {
            try {
                accept(call, nowNs);
            } catch (final IOException | UncheckedIOException e) {
                end(call, new Answer.Refused("its site has failed: " + FileErrors.describe(stream.directory, e)));
            }
        }
        update(nowNs);
    }

    private void accept(final Call call, final long nowNs) throws IOException {
        if (call.isWithdrawn()) {
            call.close();
            return;
        }
        switch (call.request()) {
            case Request.Allow allow
            when stream.isOpen() || allow.order() == Order.CREATE -> orders.add(call, allow, nowNs);
            case Request.Promote promote when stream.isOpen() -> roles.add(call, promote);
            case Request.Drill _ when stream.isOpen() -> end(call, drill());
            case Request.ContinueAlone _ when stream.isOpen() -> end(call, continueAlone());
            default ->
                end(
                        call,
                        new Answer.Refused(
                                "has no journal that its site can open. The output of `venation link run` has the details"));
        }
    }

    private Answer drill() throws IOException {
        final Optional<Answer> refusal = stream.site.group.drillList().filter(Answer.Refused.class::isInstance);
        return refusal.isPresent() ? refusal.get() : roles.drill();
    }

    private Answer continueAlone() throws IOException {
        final JournalControl control = stream.served.control;
        final Optional<String> refusal = control.state().isWritable()
                ? OneDisk.refusal(control.state(), stream.site.group.isReplaced())
                : Optional.of("is not the original. See: venation link status " + stream.directory);
        if (refusal.isPresent()) {
            return new Answer.Refused(refusal.get());
        }
        final String warning = OneDisk.begin(stream.directory, control);
        stream.site.group.onAlone();
        return new Answer.Done(warning);
    }

    private static void end(final Call call, final Answer answer) {
        call.answer(answer);
        call.close();
    }

    /** Ends all commands without an answer. Further ones can arrive afterwards. */
    @Override
    public void close() {
        for (Call call = arrived.poll(); call != null; call = arrived.poll()) {
            call.close();
        }
        orders.close();
        roles.close();
    }
}
