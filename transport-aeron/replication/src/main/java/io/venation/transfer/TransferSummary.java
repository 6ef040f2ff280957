package io.venation.transfer;

import io.venation.hashing.FrameKernels;
import io.venation.internal.codec.session.FailureCode;
import io.venation.receipt.Digest;
import io.venation.session.PathStatus;
import io.venation.session.SessionException;

/**
 * Contains the result of a transfer.
 *
 * @param peer      address of the other end.
 * @param name      printable name of the sent file or directory; empty for a stored object.
 * @param bytes     payload bytes of complete files; for an object, as counted by the sender.
 * @param files     complete files; for an object, as counted by the sender.
 * @param frames    frames sent, or verified at the receiver.
 * @param shared    frames of an object that were not sent, because the receiver's store has them.
 * @param nanos     time from the first message to the last, in nanoseconds.
 * @param rejected  frames that failed verification.
 * @param kernel    mechanism and instruction set of the hash kernels.
 * @param chainHead 32 bytes, the head of the receipt chain.
 * @param root      root of a complete object; null if files were sent.
 * @param failure   null if all data is verified and durable, else one line.
 * @param path      the network path at the end of the transfer; null if the session has no probed path.
 */
public record TransferSummary(
        String peer,
        String name,
        long bytes,
        long files,
        long frames,
        long shared,
        long nanos,
        long rejected,
        String kernel,
        byte[] chainHead,
        Digest root,
        String failure,
        PathStatus path) {

    /** Returns the number of rejected frames. The first one ends the transfer. */
    static long rejected(final SessionException failure) {
        return failure != null && failure.code() == FailureCode.FRAME_REJECTED ? 1 : 0;
    }

    static String label(final FrameKernels kernels) {
        return kernels.isa().equals("-")
                ? kernels.mechanism().label()
                : kernels.mechanism().label() + "/" + kernels.isa();
    }

    /** Returns the same result with another failure. */
    TransferSummary withFailure(final String text) {
        return new TransferSummary(
                peer, name, bytes, files, frames, shared, nanos, rejected, kernel, chainHead, root, text, path);
    }

    /**
     * Returns whether the transfer succeeded.
     *
     * @return true if there was no failure.
     */
    public boolean ok() {
        return failure == null;
    }

    /**
     * Returns the duration.
     *
     * @return seconds.
     */
    public double seconds() {
        return nanos / 1e9;
    }

    /**
     * Returns the payload rate.
     *
     * @return 10⁹ bytes per second.
     */
    public double gigabytesPerSecond() {
        return nanos == 0 ? 0 : (double) bytes / nanos;
    }

    /**
     * Returns the frame rate.
     *
     * @return frames per second.
     */
    public double framesPerSecond() {
        return nanos == 0 ? 0 : frames * 1e9 / nanos;
    }
}
