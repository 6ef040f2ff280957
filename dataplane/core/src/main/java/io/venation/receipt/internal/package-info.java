/** The layout of a receipt, and the chain of receipts. */
package io.venation.receipt.internal;
