package io.venation.journal.internal;

import io.venation.journal.internal.control.ControlSignal;
import java.io.IOException;
import java.util.UUID;

/** Gives readers, peers, consumers and the watermark an open journal. {@code JournalControl} documents the methods. */
public interface JournalView {
    SegmentHeader header();

    ControlFile file();

    long first();

    SiteState state();

    SiteState reloadState() throws IOException;

    ControlSignal signal();

    long generation();

    long written();

    long durable();

    long replicated(int count, UUID epochId);

    long confirmedBy(long directoryTag, UUID epochId);

    long get(Gauge gauge);

    void set(Gauge gauge, long value);

    void add(Gauge gauge, long count);

    boolean isWritable();

    void requireInPlace() throws IOException;
}
