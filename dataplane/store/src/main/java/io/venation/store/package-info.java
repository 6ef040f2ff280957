/**
 * Stores each frame once and finds it by its digest.
 *
 * <pre>
 *   FrameSource ◄── StoreView ◄── LocalView ◄── StoreReader ──► StoreLog   read by followers from a LogPosition
 *                       ▲             ▲
 *                  RootedStore ◄── LocalStore ◄── MemoryFrameStore
 *                                     ▲
 *                              MappedFrameStore ──► Segments (frames, digests, receipts)   opened by Recovery
 *                                      │    └─────► SlotIndex (digest ► slot)              shown to readers by Control
 *                                      └──────────► Journal (all changes, in order)        closed with a Checkpoint
 * </pre>
 *
 * <p>{@code MappedFrameStore} delegates each task to one class:
 *
 * <ul>
 *   <li>{@code FrameWriter} stores frames, in slots from {@code SlotAllocator}.
 *   <li>{@code FrameReads} finds, copies and verifies them, {@code FrameRepair} replaces damaged ones, and
 *       {@code FrameRemoval} frees them.
 *   <li>{@code StoreJournalWriter} publishes the changes and forces them to disk. {@code JournalCompaction} removes obsolete
 *       records.
 *   <li>{@code StoreRecovery} opens the files. After a crash, {@code JournalRecovery} reads the journal, or
 *       {@code JournalRebuild} writes a new one.
 * </ul>
 *
 * <p>A digest is the BLAKE3 or SHA3-256 hash of a frame, 32 bytes. Methods that take the absolute address of a digest
 * call this parameter {@code digest}.
 */
package io.venation.store;
