package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.receipt.ReceiptFlyweight;
import io.venation.seal.RejectReason;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EmbeddingExampleTest {
    @Test
    void shouldDeliverTheFrameOfTheExample() throws Exception {
        final List<String> received = new ArrayList<>();
        EmbeddingExample.send(new FrameHandler() {
            @Override
            public void onFrame(final FrameView frame, final ReceiptFlyweight receipt, final long position) {
                received.add(frame.buffer().getStringWithoutLengthUtf8(0, (int) receipt.payloadLength()));
            }

            @Override
            public void onRejected(final long position, final RejectReason reason) {
                received.add(reason.sentence());
            }
        });
        assertEquals(List.of("hello"), received);
    }
}
