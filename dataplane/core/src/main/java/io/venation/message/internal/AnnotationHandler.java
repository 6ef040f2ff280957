package io.venation.message.internal;

import org.agrona.DirectBuffer;

/** Receives the annotations of a {@linkplain BlockLayout block}. */
@FunctionalInterface
public interface AnnotationHandler {
    /** Gets the bytes of one annotation, which start with its type. They are valid only during the call. */
    void onAnnotation(DirectBuffer buffer, int offset, int length);
}
