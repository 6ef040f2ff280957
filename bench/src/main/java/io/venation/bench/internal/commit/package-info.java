/** Measures the time of a commit at two sites, beside PostgreSQL with a synchronous standby, and beside the disk itself. */
package io.venation.bench.internal.commit;
