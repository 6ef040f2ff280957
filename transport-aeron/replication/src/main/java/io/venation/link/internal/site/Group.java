package io.venation.link.internal.site;

import io.venation.link.internal.request.Answer;
import io.venation.link.internal.request.Order;
import io.venation.link.internal.request.Reply;
import io.venation.link.internal.wire.Report;
import io.venation.link.internal.wire.ReportExchange;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;

/**
 * Answers the questions of a stream about the streams with which it moves. One site, the <i>owner</i>, leads all of them, and alone creates
 * and deletes streams. The defaults describe a stream that moves alone. One thread.
 */
interface Group {
    /** Returns the value that the reports of all sites must have in common. It is 0 only if each stream moves alone. */
    default int mark() {
        return 0;
    }

    /** Returns whether a stream is the {@link StreamList}. */
    default boolean isList(final String name) {
        return false;
    }

    /** Returns whether only the peers have that list. */
    default boolean lacksList() {
        return false;
    }

    /** Returns why the streams should not begin to move here in a switchover. */
    default Optional<String> obstacleToSwitchover() {
        return Optional.empty();
    }

    /** Returns whether a working arbiter names the epoch of another original, which this site has not followed. */
    default boolean isReplaced() {
        return false;
    }

    /** Begins to move that list to this site, which a promotion of another stream does first. Returns nothing without one. */
    default Optional<Reply> promoteList(final boolean isForced) {
        return Optional.empty();
    }

    /** Begins a drill with that list, which the other streams then follow. Returns nothing without one. */
    default Optional<Answer> drillList() throws IOException {
        return Optional.empty();
    }

    /** Returns whether this site is the owner. It then asks for each stream that another site leads. */
    default boolean isOwner() {
        return false;
    }

    /** Returns why the copies should take over although they hear this site, or an empty text. */
    default String fault() {
        return "";
    }

    /** Returns whether a stream may take a step without an order of the operator. */
    default boolean allows(final String name, final Order order) {
        return false;
    }

    /** Returns whether this site may create a stream that no peer has. */
    default boolean mayCreate(final String name) {
        return true;
    }

    /** Returns why this owner must not create a stream now. */
    default Optional<String> obstacleToCreation() {
        return Optional.empty();
    }

    /** Returns whether no site can have a stream, so that its creation need not wait for a silent peer. */
    default boolean isNew(final String name) {
        return false;
    }

    /** Returns whether this site comes before a peer that wants to create a stream. */
    default boolean precedes(final String name, final Report peer) {
        return false;
    }

    /** Returns whether a peer can be a former owner, so that it can have created a stream since its last report. */
    default boolean isBehind(final ReportExchange peer) {
        return false;
    }

    /** Returns the epoch that a record of an earlier release names for a stream. */
    default Optional<UUID> formerEpoch(final String name) {
        return Optional.empty();
    }

    /**
     * Returns whether a site without a stream must not copy that of a peer. That holds for a list without the recorded epoch, and for an
     * empty stream that its creator has not listed before it was replaced.
     */
    default boolean isAbandoned(final String name, final Report peer) {
        return false;
    }

    /** Returns the id for a stream that this site creates. */
    default UUID newStreamId() {
        return UUID.randomUUID();
    }

    default boolean isDeleted(final UUID streamId) {
        return false;
    }

    /** Returns whether a stream is deleted, or its name belongs to another one. */
    default boolean isForeign(final String name, final UUID streamId) {
        return isDeleted(streamId);
    }

    /** Returns whether a stream is empty, and was created by a site that no longer was the owner. */
    default boolean isVoid(final String name) {
        return false;
    }

    /** Notes that this site has created a stream, and has opened it. */
    default void onCreated(final String name) throws IOException {}

    /** Notes that the operator lets a stream continue on one disk. */
    default void onAlone() throws IOException {}

    default void onRoleChanged() {}

    default void onClosed(final String name) {}
}
