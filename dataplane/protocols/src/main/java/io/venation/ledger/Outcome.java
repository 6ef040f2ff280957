package io.venation.ledger;

/**
 * The outcome of a command. Height and index give the order of all commands.
 *
 * @param height  of the frame that contained the command, ≥ 1; 0 if the outcome is {@link #UNKNOWN}.
 * @param index   of the command in that frame.
 * @param result  from the {@link StateMachine}. Do not change the array.
 * @param receipt proves the command and its result; null if the caller did not want a receipt.
 */
public record Outcome(long height, int index, byte[] result, CommitReceipt receipt) {
    /**
     * The ledger may have applied the command, or not. The members have removed its client, after a day without a connection or because of
     * too many clients. All waiting commands of the client get this outcome. Read the state before you repeat the command.
     */
    public static final Outcome UNKNOWN = new Outcome(0, 0, new byte[0], null);
}
