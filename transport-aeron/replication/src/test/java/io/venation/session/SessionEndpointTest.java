package io.venation.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import java.io.IOException;
import org.agrona.SystemUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class SessionEndpointTest {
    @AfterEach
    void clear() {
        System.clearProperty(SessionEndpoint.TERM_LENGTH_PROPERTY);
    }

    @Test
    void shouldPrintIpv6SourcesWithBrackets() {
        assertEquals("[0:0:0:0:0:0:0:1]:7", SessionEndpoint.printable("0:0:0:0:0:0:0:1:7"));
        assertEquals("[::1]:7", SessionEndpoint.printable("[::1]:7"));
        assertEquals("127.0.0.1:7", SessionEndpoint.printable("127.0.0.1:7"));
        assertEquals("aeron:ipc", SessionEndpoint.printable("aeron:ipc"));
    }

    @Test
    void shouldReadTheTermLengthOfLines() throws IOException {
        final ChannelUri line = ChannelUri.parse(SessionEndpoint.framesTo("10.0.0.1:1", 1, 1_440));
        assertEquals(32 << 20, SystemUtil.parseSize("term", line.get(CommonContext.TERM_LENGTH_PARAM_NAME)));
        assertEquals(32 << 20, SessionEndpoint.lineTermLength());
        System.setProperty(SessionEndpoint.TERM_LENGTH_PROPERTY, "1024m");
        assertEquals(1 << 30, SessionEndpoint.lineTermLength());
        System.setProperty(SessionEndpoint.TERM_LENGTH_PROPERTY, "100m");
        assertThrows(IllegalArgumentException.class, SessionEndpoint::lineTermLength);
    }
}
