/** Parts of the ledger that real nodes share with the simulator. They are not for applications, and can change at any time. */
package io.venation.ledger.internal;
