/** Verifies, counts and closes for the publications and subscriptions of a plane. */
package io.venation.aeron.internal.stream;
