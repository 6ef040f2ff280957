package io.venation.link.internal.request;

import java.io.EOFException;
import java.io.IOException;
import java.util.Optional;

/** A request whose two ends are in one thread. */
public final class LocalCall implements Call {
    private final Request request;
    private Optional<Answer> answer = Optional.empty();
    private boolean isClosed;

    public LocalCall(final Request request) {
        this.request = request;
    }

    /** Returns the other end. */
    public Reply reply() {
        return new Reply() {
            @Override
            public Optional<Answer> poll() throws IOException {
                if (isClosed && answer.isEmpty()) {
                    throw new EOFException("the stream is closed");
                }
                return answer;
            }

            @Override
            public void close() {
                isClosed = true;
            }
        };
    }

    @Override
    public Request request() {
        return request;
    }

    @Override
    public boolean isWithdrawn() {
        return isClosed;
    }

    @Override
    public void answer(final Answer value) {
        assert answer.isEmpty() : "a second answer to " + request;
        answer = Optional.of(value);
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
