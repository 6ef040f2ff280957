package io.venation.session;

import io.venation.aeron.internal.connection.PeerConnection;
import io.venation.security.internal.TunnelEnd;

/** Determines when the datagrams of sessions with keys travel over their TLS connection instead of UDP. */
public enum TcpFallback {
    /** While UDP is blocked. */
    AUTO(TunnelEnd.PATH | TunnelEnd.TCP_ALLOWED),
    /** Never. If UDP is blocked, sessions fail. */
    NEVER(TunnelEnd.PATH),
    /** Always. */
    ALWAYS(TunnelEnd.PATH | TunnelEnd.TCP_ALLOWED | TunnelEnd.TCP_FORCED);

    /** System property of the default: {@code auto}, {@code never} or {@code always}. */
    public static final String PROPERTY = PeerConnection.TCP_PROPERTY;

    private final int features;

    TcpFallback(final int features) {
        this.features = features;
    }

    /**
     * Returns the value of {@link #PROPERTY}.
     *
     * @return {@link #AUTO} if it is not set.
     * @throws IllegalArgumentException if it has another value.
     */
    public static TcpFallback ofProperties() {
        return of(PeerConnection.featuresOfProperties());
    }

    /** Returns the setting in a greeting, or null if its sender has no paths. */
    static TcpFallback of(final int features) {
        if ((features & TunnelEnd.PATH) == 0) {
            return null;
        }
        return (features & TunnelEnd.TCP_ALLOWED) == 0 ? NEVER : (features & TunnelEnd.TCP_FORCED) == 0 ? AUTO : ALWAYS;
    }

    /** Returns the features for the greeting of a connection. */
    int features() {
        return features;
    }
}
