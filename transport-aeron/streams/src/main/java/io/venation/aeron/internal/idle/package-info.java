/** Lets the thread that has work run the driver, and decides how all threads around a driver wait. */
package io.venation.aeron.internal.idle;
