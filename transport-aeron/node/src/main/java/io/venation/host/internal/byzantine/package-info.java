/**
 * Runs Byzantine consensus for the epochs whose members do not trust each other, and stores the evidence of
 * equivocation.
 */
package io.venation.host.internal.byzantine;
