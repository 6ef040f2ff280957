package io.venation.link.internal.site;

import io.venation.journal.internal.SiteState;
import io.venation.link.internal.request.Answer;
import io.venation.link.internal.request.Call;
import io.venation.link.internal.request.Order;
import io.venation.link.internal.request.Request;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps the orders of the commands that wait at one stream, and answers each when the site has taken its step. One thread. */
final class OrderCalls implements AutoCloseable {
    /** An order holds until its command ends, also after the answer: {@code link delete} then removes the files itself. */
    private static final class Waiting {
        final Call call;
        final Order order;
        final long deadlineNs;
        final Outcome outcome;
        boolean isAnswered;

        Waiting(final Call call, final Order order, final long deadlineNs, final Outcome outcome) {
            this.call = call;
            this.order = order;
            this.deadlineNs = deadlineNs;
            this.outcome = outcome;
        }
    }

    @FunctionalInterface
    private interface Outcome {
        /** Returns a line for the user if the site has taken the step. */
        Optional<String> find() throws IOException;
    }

    private final StreamContext stream;
    private final List<Waiting> calls = new ArrayList<>();

    OrderCalls(final StreamContext stream) {
        this.stream = stream;
    }

    boolean isEmpty() {
        return calls.isEmpty();
    }

    /** The stream must be open, unless the order creates it. */
    void add(final Call call, final Request.Allow request, final long nowNs) {
        calls.add(new Waiting(call, request.order(), nowNs + request.patienceNs(), outcomeOf(request.order())));
        stream.logAgain();
    }

    private Outcome outcomeOf(final Order order) {
        return switch (order) {
            case CREATE -> this::creation;
            case DELETE -> this::deletion;
            case REWIND -> {
                final UUID startEpoch = state().epoch().id();
                yield () -> rewind(startEpoch);
            }
            case RESTART -> {
                final long startEnd = stream.served.control.written();
                yield () -> restart(startEnd);
            }
        };
    }

    private SiteState state() {
        return stream.served.control.state();
    }

    private Optional<String> creation() {
        if (state().members != null && state().members.generation() == 0) { // the arbiter has not recorded it yet
            return Optional.empty();
        }
        return Optional.of(
                state().role().isCopy()
                        ? "a peer has the stream already, so this site copies it"
                        : "created the stream, and this site is its original");
    }

    private Optional<String> deletion() {
        final boolean isRecorded =
                state().members == null ? stream.site.group.isDeleted(stream.streamId()) : state().isDeleted();
        return isRecorded ? Optional.of("the deletion is recorded") : Optional.empty();
    }

    private Optional<String> rewind(final UUID startEpoch) {
        return state().role().isCopy() && !state().epoch().id().equals(startEpoch)
                ? Optional.of("this site follows epoch " + state().epoch().text()
                        + ". If it had other frames, they are in the newest directory tail-N")
                : Optional.empty();
    }

    private Optional<String> restart(final long startEnd) {
        final long first = state().first;
        return first > startEnd && stream.served.control.durable() >= first
                ? Optional.of("this site continues without the frames " + startEnd + " to " + (first - 1)
                        + ". If it had earlier ones, they are in the newest directory before-N")
                : Optional.empty();
    }

    /** Drops the orders of ended commands, and answers the others. Returns whether {@link StreamContext#orders} has changed. */
    boolean update(final long nowNs) {
        final Set<Order> given = EnumSet.noneOf(Order.class);
        for (final Waiting waiting : List.copyOf(calls)) {
            if (waiting.call.isWithdrawn()) {
                waiting.call.close();
                calls.remove(waiting);
                continue;
            }
            if (!waiting.isAnswered) {
                stream.attempt(() -> answer(waiting, nowNs));
            }
            if ((waiting.order == Order.CREATE) == (stream.served == null)) {
                given.add(waiting.order);
            }
        }
        final boolean hasLost = stream.orders.retainAll(given);
        return stream.orders.addAll(given) || hasLost;
    }

    private void answer(final Waiting waiting, final long nowNs) throws IOException {
        final Optional<String> outcome = stream.isOpen() ? waiting.outcome.find() : Optional.empty();
        if (outcome.isPresent() || nowNs - waiting.deadlineNs >= 0) {
            waiting.isAnswered = true;
            waiting.call.answer(
                    outcome.isPresent() ? new Answer.Done(outcome.get()) : new Answer.Refused(refusal(waiting.order)));
        }
    }

    private String refusal(final Order order) {
        return delay(order)
                + (stream.error().isEmpty()
                        ? ". The output of `venation link run` has the details"
                        : ". The likely cause is this error at this site: " + stream.error());
    }

    private String delay(final Order order) {
        final String alerts = !stream.isOpen()
                ? ""
                : stream.served.control.peers().stream()
                        .flatMap(peer ->
                                Stream.ofNullable(peer.alert()).map(alert -> alert.text(peer.name(), stream.name)))
                        .collect(Collectors.joining(". "));
        return switch (order) {
            case CREATE ->
                stream.isOpen()
                        ? "is not created yet, because the arbiter or a site that --min-in-sync requires has not confirmed it. A late confirmation can still create the stream"
                        : "is not created, because "
                                + stream.site
                                        .group
                                        .obstacleToCreation()
                                        .orElse(
                                                "a peer has not answered that it lacks the stream. Each peer must run, must give this site the permission to read the stream, and must not create it too. With --together, a peer with that option must also confirm the entry in .streams")
                                + ". `venation link delete` removes the empty directory";
            case REWIND ->
                "has not been rewound"
                        + (alerts.isEmpty()
                                ? ", because no peer with a later epoch is connected"
                                : " yet. A rewind that has begun still finishes. " + alerts);
            case DELETE ->
                "is not deleted, because "
                        + (stream.site.options.arbitration() == null ? "no other site has" : "the arbiter has not")
                        + " confirmed it. A late confirmation can still delete the stream";
            case RESTART ->
                "has not been restarted"
                        + (alerts.isEmpty() ? ", because no peer has deleted its next frames" : " yet. " + alerts);
        };
    }

    @Override
    public void close() {
        calls.forEach(waiting -> waiting.call.close());
        calls.clear();
        stream.orders.clear();
    }
}
