package io.venation.host;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.codec.node.DiskUsageEncoder;
import io.venation.codec.node.FramesReadEncoder;
import io.venation.codec.node.GetDiskUsageEncoder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class FrameMessagesTest {
    /** A user could otherwise read how much the nodes store, or send wrong numbers to them. */
    @Test
    void shouldAcceptMessagesAboutDisksOnlyFromMembers() {
        final DirectBuffer request = new UnsafeBuffer(
                Requests.encode((buffer, header) -> new GetDiskUsageEncoder().wrapAndApplyHeader(buffer, 0, header)));
        final DirectBuffer answer = new UnsafeBuffer(
                Requests.encode((buffer, header) -> new DiskUsageEncoder().wrapAndApplyHeader(buffer, 0, header)));
        final DirectBuffer frame = new UnsafeBuffer(
                Requests.encode((buffer, header) -> new FramesReadEncoder().wrapAndApplyHeader(buffer, 0, header)));
        assertTrue(FrameMessages.isOfMember(request));
        assertTrue(FrameMessages.isOfMember(answer));
        assertFalse(FrameMessages.isOfMember(frame));
    }
}
