package io.venation.host.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.host.internal.connection.RequestCodec;
import io.venation.internal.codec.node.BooleanType;
import io.venation.internal.codec.node.DiskUsageEncoder;
import io.venation.internal.codec.node.FramesReadEncoder;
import io.venation.internal.codec.node.GetDiskUsageEncoder;
import io.venation.internal.codec.node.PutFramesEncoder;
import io.venation.security.Permission;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class FrameMessagesTest {
    /** A user could otherwise read how much the nodes store, or send wrong numbers to them. */
    @Test
    void shouldAcceptMessagesAboutDisksOnlyFromMembers() {
        final DirectBuffer request = new UnsafeBuffer(RequestCodec.encode(
                (buffer, header) -> new GetDiskUsageEncoder().wrapAndApplyHeader(buffer, 0, header)));
        final DirectBuffer answer = new UnsafeBuffer(
                RequestCodec.encode((buffer, header) -> new DiskUsageEncoder().wrapAndApplyHeader(buffer, 0, header)));
        final DirectBuffer frame = new UnsafeBuffer(
                RequestCodec.encode((buffer, header) -> new FramesReadEncoder().wrapAndApplyHeader(buffer, 0, header)));
        assertTrue(FrameMessages.isOfMember(request));
        assertTrue(FrameMessages.isOfMember(answer));
        assertFalse(FrameMessages.isOfMember(frame));
    }

    /** A writer could otherwise fill the reserve that the ledger and the sweeps need. */
    @Test
    void shouldAcceptMarksOnlyFromOperators() {
        assertEquals(Permission.Kind.STORE_WRITE, FrameMessages.permission(put(BooleanType.F)));
        assertEquals(Permission.Kind.OPERATE, FrameMessages.permission(put(BooleanType.T)));
    }

    private static DirectBuffer put(final BooleanType isMarks) {
        return new UnsafeBuffer(RequestCodec.encode((buffer, header) ->
                new PutFramesEncoder().wrapAndApplyHeader(buffer, 0, header).isMarks(isMarks)));
    }
}
