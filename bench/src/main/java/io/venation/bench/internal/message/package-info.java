/** Benchmarks of messages: over IPC, in a journal and on a link, each beside another system. */
package io.venation.bench.internal.message;
