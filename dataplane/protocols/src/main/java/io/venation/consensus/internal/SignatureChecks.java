package io.venation.consensus.internal;

import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.Signer;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.Consumer;

/** Checks signatures and certificates. It remembers the latest valid ones, which arrive several times. One thread. */
final class SignatureChecks {
    private static final int KNOWN_LIMIT = 64;
    private static final int SIGNATURE_LIMIT = 256;
    /** Most signatures from one sender that are checked at the same time. The other ones count as lost. */
    private static final int RUNNING_LIMIT = 256;

    private record Signed(Digest node, Statement statement, Signature signature) {}

    private final Signer signer;
    private final Committee committee;
    /** Valid certificates of both kinds. */
    private final SequencedSet<Object> known = new LinkedHashSet<>();
    /** Valid signatures. Most of those in a certificate are also in other messages. */
    private final SequencedSet<Signed> signatures = new LinkedHashSet<>();
    /** By sender: the checks of its signatures that are running. So nobody can delay the messages of others. */
    private final Map<Digest, InOrder> running = new HashMap<>();
    /** By signature that the signer checks now: all that wait for the result. */
    private final Map<Signed, List<Consumer<Boolean>>> verifying = new HashMap<>();

    /** Has sent the message that causes the next checks. */
    private Digest sender;

    SignatureChecks(final Signer signer, final Committee committee) {
        this.signer = signer;
        this.committee = committee;
    }

    /** Begins to handle a message. Its sender causes all checks that follow from it. */
    void begin(final Digest from) {
        sender = from;
    }

    /** Runs an action if a node has signed a statement. */
    void check(final Digest node, final Statement statement, final Signature signature, final Runnable then) {
        final Digest from = sender;
        final Signed signed = new Signed(node, statement, signature);
        final boolean isKnown = signatures.contains(signed);
        if (isKnown
                && (statement.kind() != Statement.Kind.COMMANDS
                        || !running.containsKey(from))) { // frames keep their order
            then.run();
            return;
        }
        final InOrder checks = running.computeIfAbsent(from, key -> new InOrder());
        if (checks.size() == RUNNING_LIMIT) {
            return;
        }
        final Consumer<Boolean> result = checks.next(isValid -> {
            if (checks.size() == 0) {
                running.remove(from);
            }
            sender = from;
            if (isValid) {
                add(signed);
                then.run();
            }
        });
        if (isKnown) {
            result.accept(true);
        } else {
            verify(signed, result);
        }
    }

    /** Checks a signature once for all frames of its group. */
    private void verify(final Signed signed, final Consumer<Boolean> then) {
        final List<Consumer<Boolean>> waiting = verifying.computeIfAbsent(signed, key -> new ArrayList<>());
        waiting.add(then);
        if (waiting.size() == 1) {
            signer.verify(signed.node, signed.statement, signed.signature, isValid -> {
                verifying.remove(signed);
                answer(waiting.iterator(), isValid);
            });
        }
    }

    /** If an action fails, the other ones still run. Otherwise all later checks of their senders would wait for ever. */
    private static void answer(final Iterator<Consumer<Boolean>> waiting, final boolean isValid) {
        try {
            while (waiting.hasNext()) {
                waiting.next().accept(isValid);
            }
        } finally {
            if (waiting.hasNext()) {
                answer(waiting, isValid);
            }
        }
    }

    /** Runs an action if a certificate is valid. */
    void check(final BlockCertificate certificate, final Runnable then) {
        if (certificate.equals(committee.startCertificate()) || known.contains(certificate)) {
            then.run();
        } else if (committee.isQuorum(
                certificate.votes().stream().map(Certificate.Vote::node).toList())) {
            final Statement statement = committee.scope().statement(certificate.ballot());
            final Countdown countdown =
                    new Countdown(certificate, certificate.votes().size(), then);
            certificate.votes().forEach(vote -> check(vote.node(), statement, vote.signature(), countdown::next));
        }
    }

    /** Does the same. Null is valid. */
    void check(final TimeoutCertificate certificate, final Runnable then) {
        if (certificate == null || known.contains(certificate)) {
            then.run();
        } else if (committee.isQuorum(certificate.timeouts().stream()
                .map(TimeoutCertificate.Timeout::node)
                .toList())) {
            final Countdown countdown =
                    new Countdown(certificate, certificate.timeouts().size(), then);
            for (final TimeoutCertificate.Timeout each : certificate.timeouts()) {
                final Statement statement = committee.scope().statement(certificate.round(), each.certifiedRound());
                check(each.node(), statement, each.signature(), countdown::next);
            }
        }
    }

    /** Runs an action if all certificates have valid signatures. */
    void check(final List<Certificate> certificates, final Runnable then) {
        if (certificates.isEmpty()) {
            then.run();
            return;
        }
        final Certificate first = certificates.getFirst();
        final Certificate.Vote vote = first.signatures().getFirst();
        check(
                vote.node(),
                first.statement(),
                vote.signature(),
                () -> check(certificates.subList(1, certificates.size()), then));
    }

    /** Remembers a signature of this member. */
    void add(final Digest self, final Statement statement, final Signature signature) {
        add(new Signed(self, statement, signature));
    }

    private void add(final Signed signed) {
        signatures.add(signed);
        if (signatures.size() > SIGNATURE_LIMIT) {
            signatures.removeFirst();
        }
    }

    /** Remembers a valid certificate. */
    void add(final Object certificate) {
        known.add(certificate);
        if (known.size() > KNOWN_LIMIT) {
            known.removeFirst();
        }
    }

    /** Counts the valid signatures of a certificate. */
    private final class Countdown {
        private final Object certificate;
        private final Runnable then;
        private int missing;

        Countdown(final Object certificate, final int missing, final Runnable then) {
            this.certificate = certificate;
            this.missing = missing;
            this.then = then;
        }

        void next() {
            missing--;
            if (missing == 0) {
                add(certificate);
                then.run();
            }
        }
    }
}
