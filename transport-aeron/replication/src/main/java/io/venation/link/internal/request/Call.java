package io.venation.link.internal.request;

/** The site's end of one request. No method waits. One thread. */
public interface Call extends AutoCloseable {
    Request request();

    /** Returns whether the command has ended or has closed its {@link Reply}. It can keep that open after the answer. */
    boolean isWithdrawn();

    /** Sends the only answer. It is lost if the command has ended. */
    void answer(Answer answer);

    @Override
    void close();
}
