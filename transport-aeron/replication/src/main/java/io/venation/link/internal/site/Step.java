package io.venation.link.internal.site;

import java.io.IOException;

/** A part of a decision that uses the disk. */
@FunctionalInterface
interface Step {
    void run() throws IOException;
}
