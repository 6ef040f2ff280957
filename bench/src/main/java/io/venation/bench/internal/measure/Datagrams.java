package io.venation.bench.internal.measure;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.venation.aeron.PlaneContext;
import io.venation.aeron.internal.ChannelProfile;
import java.util.Locale;

/** Describes the UDP datagrams of a measurement. Their size and their encryption decide much of the speed. */
public final class Datagrams {
    /** MTU of an Aeron Cluster on loopback, as the media driver of a node sets it. */
    public static final int CLUSTER_MTU = 8_192;

    private Datagrams() {}

    /** Returns the MTU of a stream on loopback. */
    public static int loopbackMtu(final PlaneContext context) {
        final String channel = ChannelProfile.publicationChannel("aeron:udp?endpoint=127.0.0.1:0", context);
        return Integer.parseInt(ChannelUri.parse(channel).get(CommonContext.MTU_LENGTH_PARAM_NAME));
    }

    /** Returns a text such as "UDP, MTU 1,440 bytes, encrypted". */
    public static String describe(final int mtu, final String encryption) {
        return String.format(Locale.ROOT, "UDP, MTU %,d bytes, %s", mtu, encryption);
    }

    /** Describes streams on loopback of which some variants are encrypted. */
    public static String describeVariants(final PlaneContext context) {
        return describe(loopbackMtu(context), "not encrypted unless the name ends with -encrypted");
    }
}
