package io.venation.bench.internal.lan;

import java.io.IOException;

/** Moves data from site A to site B. Its servers run until the line closes. */
interface Transfer {
    /** Moves the data once. Then it checks and deletes the copy, which does not count. */
    Turn turn() throws IOException, InterruptedException;
}
