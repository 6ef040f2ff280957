package io.venation.log;

/**
 * Tells whether a {@link Log} takes appends at this site.
 *
 * @param isOriginal true if this site is the original, and all messages in its journal were acknowledged when it took this role.
 * @param position   the end of these messages. An application has the whole state when its cursor is there. For another role, it is {@link
 *                   Position#START}.
 */
public record Role(boolean isOriginal, Position position) {
    static final Role OTHER = new Role(false, Position.START);
}
