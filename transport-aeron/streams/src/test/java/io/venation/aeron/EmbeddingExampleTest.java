package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

final class EmbeddingExampleTest {
    @Test
    void shouldDeliverTheMessageOfTheExample() throws Exception {
        final StringWriter output = new StringWriter();
        EmbeddingExample.send(new PrintWriter(output));
        assertEquals("0: hello\n", output.toString());
    }
}
