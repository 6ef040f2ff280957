/** Assembles an embedded media driver, and owns its directory, clocks and ports. */
package io.venation.aeron.internal.driver;
