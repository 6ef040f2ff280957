package io.venation.aeron.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.driver.Configuration;
import io.venation.security.internal.DatagramLayout;
import io.venation.tuning.Profile;
import io.venation.tuning.internal.ChannelLimits;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;

final class ChannelProfileTest {
    private static final int ETHERNET_PACKET = 1_500;
    private static final int UDP_HEADER = 8;

    private static int packetLength(final String address, final int ipHeader) throws Exception {
        return ChannelProfile.mtu(InetAddress.getByName(address), Profile.current())
                + DatagramLayout.OVERHEAD
                + UDP_HEADER
                + ipHeader;
    }

    @Test
    void shouldFitAnEthernetPacketWithEncryption() throws Exception {
        assertEquals(1_496, packetLength("192.0.2.1", 20));
        assertEquals(1_484, packetLength("2001:db8::1", 40));
        assertTrue(packetLength("2001:db8::1", 40) + 32 > ETHERNET_PACKET);
    }

    @Test
    void shouldLimitTheMtuToWhatAeronReceives() {
        assertTrue(ChannelLimits.isMtu(ChannelLimits.MTU_LIMIT));
        assertTrue(ChannelLimits.MTU_LIMIT + DatagramLayout.OVERHEAD <= Configuration.MAX_UDP_PAYLOAD_LENGTH);
        assertTrue(ChannelLimits.MTU_LIMIT + 32 + DatagramLayout.OVERHEAD > Configuration.MAX_UDP_PAYLOAD_LENGTH);
    }
}
