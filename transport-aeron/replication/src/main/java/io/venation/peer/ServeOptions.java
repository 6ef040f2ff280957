package io.venation.peer;

import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Contains the settings of a served store.
 *
 * @param directory of the store; another process may write to it at the same time.
 * @param suite     of the store.
 * @param mtu       bytes of a datagram of frames, 0 to choose it by the peer's host.
 * @param peerLimit largest number of simultaneous peers, ≥ 1. Each uses up to 48 MiB of shared memory.
 * @param onDamaged called for each requested frame that does not match its digest, on the serving thread.
 * @param onEnd     called at the end of each session, on the serving thread.
 */
public record ServeOptions(
        Path directory, Suite suite, int mtu, int peerLimit, Consumer<Digest> onDamaged, Consumer<PeerSummary> onEnd) {}
