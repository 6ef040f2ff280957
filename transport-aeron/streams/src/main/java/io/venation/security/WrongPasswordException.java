package io.venation.security;

import java.io.IOException;

/** Reports that the key of this node has another password, or that it has one and none was given. */
public final class WrongPasswordException extends IOException {
    private static final long serialVersionUID = 1L;

    WrongPasswordException(final Throwable cause) {
        super("wrong password", cause);
    }
}
