package io.venation.host.internal.ledger;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.host.internal.runtime.KeySigner;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.Signer;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CheckedSignaturesTest {
    private static final Digest PARIS = Digest.of((byte) 1);
    private static final Digest TOKYO = Digest.of((byte) 2);

    private final CheckedSignatures signatures = new CheckedSignatures();

    private static Statement statement(final Digest ledger) {
        return new Statement(ledger, 1, Statement.Kind.LEDGER, PARIS, PARIS);
    }

    private boolean isValid(final Digest ledger, final Digest node, final Signature signature) {
        return signatures.isValid(new Certificate(statement(ledger), List.of(new Certificate.Vote(node, signature))));
    }

    /** All ledgers of a node share the object, so none of them may make a wrong signature valid for another one. */
    @Test
    void shouldAcceptAKnownSignatureOnlyForItsLedgerAndItsNode(@TempDir final Path folder) throws IOException {
        final NodeKey key = new KeyDirectory(folder.resolve("keys"), new char[0]).key();
        final Digest self = key.id().digest();
        try (NodeThread thread = new NodeThread("ledger", () -> {}, Throwable::printStackTrace)) {
            final Signer signer = signatures.wrap(self, new KeySigner(key, thread));
            final CompletableFuture<Signature> signed = new CompletableFuture<>();
            signer.sign(statement(PARIS), signed::complete);
            final Signature signature = signed.join();
            final CompletableFuture<Boolean> verified = new CompletableFuture<>();
            signer.verify(self, statement(TOKYO), signature, verified::complete);

            assertFalse(verified.join());
            assertFalse(isValid(TOKYO, self, signature));
            assertTrue(isValid(PARIS, self, signature));
            assertFalse(isValid(PARIS, TOKYO, signature));
            assertFalse(isValid(PARIS, self, new Signature(signature.publicKey(), signature.first(), PARIS)));
        }
    }
}
