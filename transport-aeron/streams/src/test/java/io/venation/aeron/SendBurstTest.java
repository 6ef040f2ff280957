package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SendBurstTest {
    private int turnCount;

    @Test
    void shouldEndAtTheFirstTurnWithoutWork() {
        new SendBurst(() -> ++turnCount == 3 ? 0 : 1).run();
        assertEquals(3, turnCount);
    }

    @Test
    void shouldLeaveTurnsToReceiverAndConductor() {
        new SendBurst(() -> ++turnCount).run();
        assertEquals(SendBurst.TURN_LIMIT - 1, turnCount);
    }

    /** Another version of Aeron could otherwise make the driver slower without notice. */
    @Test
    void shouldFindTheSenderOfADriver(@TempDir final Path folder) throws Exception {
        try (MediaDriver driver = MediaDriver.launch(new MediaDriver.Context()
                .aeronDirectoryName(folder.resolve("driver").toString())
                .threadingMode(ThreadingMode.INVOKER))) {
            assertNotNull(SendBurst.sender(driver.context()));
        }
    }
}
