package io.venation.sim;

/** Kinds of faults in a simulation. Each seed draws how often each kind happens. */
public enum Fault {
    /** Up to 30 % of the messages are lost. */
    LOSS,
    /** Up to 50 % of the messages arrive twice. */
    DUPLICATES,
    /** Messages take up to 100 ms longer, so they overtake each other. */
    DELAYS,
    /** No message passes between two groups of nodes, in one direction or in both. */
    CUTS,
    /** A node loses everything except its durable state, and starts again. */
    CRASHES,
    /** A node does nothing for up to 15 s, and then continues. */
    PAUSES,
    /** Clocks run up to 1 % too fast or too slow, and the wall clock jumps. */
    CLOCKS,
    /** A write takes up to 2 s until it is durable. */
    SLOW_DISKS,
    /** Some nodes drop and change their messages, and send different ones to different peers. */
    LIARS
}
