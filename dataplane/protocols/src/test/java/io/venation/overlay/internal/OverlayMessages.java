package io.venation.overlay.internal;

import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.internal.Payload;
import io.venation.overlay.Member;
import io.venation.overlay.internal.OverlayMessage.Answers;
import io.venation.overlay.internal.OverlayMessage.Body;
import io.venation.overlay.internal.OverlayMessage.Compare;
import io.venation.overlay.internal.OverlayMessage.Delivered;
import io.venation.overlay.internal.OverlayMessage.Got;
import io.venation.overlay.internal.OverlayMessage.News;
import io.venation.overlay.internal.OverlayMessage.Ping;
import io.venation.overlay.internal.OverlayMessage.PingFor;
import io.venation.overlay.internal.OverlayMessage.Pong;
import io.venation.overlay.internal.OverlayMessage.Recent;
import io.venation.overlay.internal.OverlayMessage.State;
import io.venation.overlay.internal.OverlayMessage.Want;
import io.venation.receipt.Digest;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Makes messages with random contents. The sizes of lists and texts are random too. */
public final class OverlayMessages {
    private final RandomGenerator random;

    public OverlayMessages(final RandomGenerator random) {
        this.random = random;
    }

    /** Returns one message of each type. */
    List<OverlayMessage> all() {
        return List.of(
                new Ping(random.nextLong(), random.nextLong()),
                new Pong(random.nextLong(), random.nextLong()),
                new PingFor(digest()),
                new Answers(digest()),
                new News(list(News.LIMIT, this::member)),
                new Compare(Stream.generate(random::nextLong)
                        .limit(Members.RANGE_COUNT)
                        .toList()),
                body(random.nextInt(AuthenticatedMessage.CHAIN_LIMIT + 1), random.nextInt(Payload.LENGTH_LIMIT + 1)),
                new Got(digest()),
                new Delivered(digest(), list(Delivered.LIMIT, this::vote)),
                new Recent(list(Recent.LIMIT, this::digest)),
                new Want(digest()),
                new State(random.nextLong(), list(State.PEER_LIMIT, this::member)));
    }

    private <T> List<T> list(final int limit, final Supplier<T> entry) {
        return Stream.generate(entry).limit(random.nextInt(limit + 1)).toList();
    }

    Digest digest() {
        return new Digest(random.nextLong(), random.nextLong(), random.nextLong(), random.nextLong());
    }

    Signature signature() {
        return new Signature(digest(), digest(), digest());
    }

    Certificate.Vote vote() {
        final Signature signature = signature();
        return new Certificate.Vote(signature.node(), signature);
    }

    private Member member() {
        final Member.State state = Member.State.values()[random.nextInt(Member.State.values().length)];
        return new Member(
                digest(),
                state == Member.State.REMOVED ? digest().toString() : text(Member.ADDRESS_LIMIT),
                text(Member.ZONE_LIMIT),
                random.nextLong(),
                signature(),
                state);
    }

    private String text(final int limit) {
        return IntStream.range(0, random.nextInt(limit + 1))
                .mapToObj(i -> Character.toString(random.nextInt(' ', '~' + 1)))
                .reduce("", String::concat);
    }

    public Body body(final int hopCount, final int length) {
        final Signature signature = signature();
        final byte[] data = new byte[length];
        random.nextBytes(data);
        return new Body(
                new AuthenticatedMessage(
                        digest(),
                        signature.node(),
                        Payload.of(data),
                        signature,
                        Stream.generate(this::vote)
                                .limit(hopCount)
                                .map(vote -> new AuthenticatedMessage.Hop(vote.node(), vote.signature()))
                                .toList()),
                new Part(random.nextInt(Part.HOP_COUNT + 1), digest()));
    }
}
