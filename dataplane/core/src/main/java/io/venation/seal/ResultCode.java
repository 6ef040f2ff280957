package io.venation.seal;

/**
 * Defines the negative result codes of the hot path. A result ≥ 0 is a position or a count. The values from
 * -1 to -5 are those of Aeron, so results of its publications need no translation.
 */
public final class ResultCode {
    /** No receiver is connected. Nothing was written. Idle and retry, until a deadline that the caller sets. */
    public static final long NOT_CONNECTED = -1;
    /** The receiver has not freed space yet. Nothing was written. Idle and retry. */
    public static final long BACK_PRESSURED = -2;
    /** The log rotated, or the driver was busy with its own work. Nothing was written. Retry immediately. */
    public static final long ADMIN_ACTION = -3;
    /** The stream is closed. A reader gets this code after it has read all frames. Stop, or open a new stream. */
    public static final long CLOSED = -4;
    /** The stream has reached its last position. Close it and continue on a new stream. */
    public static final long MAX_POSITION_EXCEEDED = -5;
    /** The disk has no space for a frame. Nothing was written. Retry when there is space. */
    public static final long DISK_FULL = -6;
    /** The disk has failed. Nothing was written. Retry, or close and find the cause. */
    public static final long DISK_FAILED = -7;

    private ResultCode() {}
}
