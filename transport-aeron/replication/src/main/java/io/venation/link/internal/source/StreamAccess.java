package io.venation.link.internal.source;

import io.venation.frame.internal.PrintableText;
import io.venation.internal.codec.session.FailureCode;
import io.venation.link.internal.Environment;
import io.venation.link.internal.Trust;
import io.venation.link.internal.wire.ReportExchange;
import io.venation.security.KeyDirectory;
import io.venation.security.Permission;
import io.venation.security.TrustedNode;
import io.venation.session.SessionException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;

/** Chooses the stream for a request, and checks the permissions of one peer. The peer learns only names that it may read. One thread. */
final class StreamAccess {
    private static final int LISTED_COUNT = 20;

    private final List<SourceStream> streams;
    private final ReportExchange.Reporter site;
    /** Both are null if the session is open to everyone. */
    private final String node;

    private final KeyDirectory keys;

    private final Trust trust;
    /** Null if the list lacks the node. */
    private TrustedNode trusted;

    StreamAccess(
            final List<SourceStream> streams,
            final ReportExchange.Reporter site,
            final Environment env,
            final String node) {
        this.streams = streams;
        this.site = site;
        this.node = node;
        keys = node == null ? null : env.keys();
        trust = env.trust();
        refresh();
    }

    /** Reads the permissions again. Returns whether they have changed. */
    boolean refresh() {
        final TrustedNode former = trusted;
        trusted = keys == null ? null : keys.trustedOrNone().find(node);
        return !Objects.equals(former, trusted);
    }

    boolean allows(final String name) {
        return keys == null
                || (trusted != null
                        && (trusted.allows(Permission.Kind.READ, name) || trust.mayReadImplicitly(node, name)));
    }

    /**
     * Returns the requested stream, or null if there is none or the user must choose.
     *
     * @param name     empty for the stream with the id, or else the only one that the peer may read.
     * @param streamId of the peer's journal, or null.
     * @throws SessionException if the peer lacks the permission. It gets the same answer whether or not the name exists.
     */
    SourceStream choose(final String name, final UUID streamId) {
        if (!name.isEmpty()) {
            final SourceStream named = streams.stream()
                    .filter(stream -> stream.name.equals(name))
                    .findAny()
                    .orElse(null);
            if (named == null && !allows(name)) { // no command for the user may contain the peer's text
                throw refusal("it requests the stream " + PrintableText.of(name) + ", which this source does not have");
            }
            require(name);
            return named;
        }
        final List<SourceStream> same = streams.stream()
                .filter(stream -> stream.control.state().streamId().equals(streamId))
                .toList();
        final List<SourceStream> candidates = same.isEmpty() ? streams : same;
        final List<SourceStream> allowed = allowed(candidates);
        if (allowed.isEmpty() && !candidates.isEmpty()) {
            require(candidates.getFirst().name);
        }
        return allowed.size() == 1 ? allowed.getFirst() : null;
    }

    private List<SourceStream> allowed(final List<SourceStream> candidates) {
        return candidates.stream().filter(stream -> allows(stream.name)).toList();
    }

    private void require(final String name) {
        if (!allows(name)) {
            final String reason = keys.refusal(node, Permission.Kind.READ, name);
            throw refusal(reason == null ? "its permissions have just changed" : reason);
        }
    }

    /** Throws if the peer has lost a permission. If the list lacks the node, its connection ends instead. */
    void requireStill(final SourceStream stream) {
        if (trusted != null) {
            require(stream.name);
        }
    }

    /** Throws if the peer may read no stream, so that it keeps no session. */
    void requireAny() {
        final List<String> names = site.names();
        if (trusted != null && !names.isEmpty() && names.stream().noneMatch(this::allows)) {
            require(names.getFirst());
        }
    }

    private SessionException refusal(final String reason) {
        final String names = names();
        return new SessionException(
                FailureCode.FAILED,
                reason,
                "not allowed. The output there names the missing permission"
                        + (names.isEmpty() ? "" : ". This site may read: " + names));
    }

    /** Lists the streams that the peer may read, for its user. */
    String names() {
        final List<SourceStream> allowed = allowed(streams);
        return allowed.stream()
                        .limit(LISTED_COUNT)
                        .map(stream -> PrintableText.of(stream.name))
                        .collect(Collectors.joining(", "))
                + (allowed.size() > LISTED_COUNT ? " and " + (allowed.size() - LISTED_COUNT) + " more" : "");
    }
}
