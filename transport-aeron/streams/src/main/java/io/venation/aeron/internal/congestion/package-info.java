/** Chooses the rate and the window of a stream from the reports of its receivers. */
package io.venation.aeron.internal.congestion;
