package io.venation.tuning.internal;

/**
 * Contains the result of one check of a host.
 *
 * @param check    name of the checked item.
 * @param severity of the problem.
 * @param evidence the value that was found, and its source.
 * @param advice   the effect of the problem and its remedy; null if there is no problem.
 * @param command  a line for the shell that fixes the problem; null if there is none.
 */
public record Finding(String check, Severity severity, String evidence, String advice, String command) {
    /** Tells how much a finding matters, in ascending order. */
    public enum Severity {
        /** Nothing is to be done. */
        OK,
        /** Venation works, but more slowly, with more memory or with less privacy. */
        WARN,
        /** Commands can fail, or data is not durable. */
        ERROR
    }

    /** Returns a finding without a problem. */
    public static Finding ok(final String check, final String evidence) {
        return new Finding(check, Severity.OK, evidence, null, null);
    }

    /** Returns a finding that costs speed, memory or privacy. The command may be null. */
    public static Finding warning(
            final String check, final String evidence, final String advice, final String command) {
        return new Finding(check, Severity.WARN, evidence, advice, command);
    }
}
