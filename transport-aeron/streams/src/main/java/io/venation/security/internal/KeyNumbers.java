package io.venation.security.internal;

/**
 * Contains the numbers of two keys under which a process receives. The process chooses them and sends them to its peer.
 *
 * @param sender   under which the peer's sending endpoints send.
 * @param receiver under which the peer's receiving endpoints send their answers.
 */
public record KeyNumbers(int sender, int receiver) {
    /** The numbers of a process that receives no datagrams. */
    public static final KeyNumbers NO_DATAGRAMS = new KeyNumbers(0, 1);

    /**
     * Checks the numbers, because one key for two endpoints would use the same nonces twice.
     *
     * @throws IllegalArgumentException if both are the same.
     */
    public KeyNumbers {
        if (sender == receiver) {
            throw new IllegalArgumentException("sender=" + sender + ", receiver=" + receiver + ": must differ");
        }
    }
}
