package io.venation.link.internal.aeron;

import io.venation.link.internal.wire.Channel;
import io.venation.session.ClientSession;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.session.internal.Protocol;
import io.venation.session.internal.SessionHandler;
import java.io.IOException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.agrona.LangUtil;

/**
 * Resolves the address of a source for each connection. A name server can take many seconds, so each look-up has a thread of its own. One
 * thread.
 */
public final class SessionDialer implements Channel.Dialer {
    private final SessionContext context;
    private final Protocol protocol;
    private final SitePlan.Resolver source;
    /** Null between two attempts. */
    private FutureTask<SessionEndpoint> lookUp;

    public SessionDialer(final SessionContext context, final Protocol protocol, final SitePlan.Resolver source) {
        this.context = context;
        this.protocol = protocol;
        this.source = source;
    }

    @Override
    public boolean prepare() {
        if (lookUp == null) {
            lookUp = new FutureTask<>(source::endpoint);
            Thread.ofPlatform().daemon().name("venation-link-name").start(lookUp);
        }
        return lookUp.isDone();
    }

    @Override
    public Channel connect(final SessionHandler handler) throws IOException {
        final FutureTask<SessionEndpoint> done = lookUp;
        lookUp = null;
        if (done.state() == Future.State.FAILED) {
            LangUtil.rethrowUnchecked(done.exceptionNow());
        }
        return new SessionChannel(
                new ClientSession(context, protocol, done.resultNow(), null, handler), context, _ -> null);
    }
}
