package io.venation.kafka.internal;

import org.apache.kafka.common.protocol.ApiMessage;

/** Produces the answer to a request, on the thread that sends it. It can wait. */
@FunctionalInterface
interface Reply {
    /** Returns null if the request gets no answer. The lease lasts until the answer is sent. */
    ApiMessage await(MemoryBudget.Lease lease);

    /** Returns whether the connection ends after the answer. */
    default boolean isLast() {
        return false;
    }

    /** Returns a reply that ends its connection. */
    static Reply last(final Reply reply) {
        return new Reply() {
            @Override
            public ApiMessage await(final MemoryBudget.Lease lease) {
                return reply.await(lease);
            }

            @Override
            public boolean isLast() {
                return true;
            }
        };
    }
}
