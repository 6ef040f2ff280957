/**
 * Answers the requests of operators and of joining nodes. The parts {@code store} and {@code guest} answer their own.
 */
package io.venation.host.internal.request;
