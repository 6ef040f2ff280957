/**
 * Checks the rules by which a group of streams changes its original, with three sites. The models share no code with the link, whose
 * streams each have a role of their own.
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>No two frames are acknowledged under one number.
 *   <li>Each member of the in-sync set has each acknowledged frame. So has the original of the latest epoch, also without an arbiter.
 *   <li>Two sites have equal frames before the fork that their epochs give. So they need not search for it.
 *   <li>After the last fault, the group heals: one site leads, and all others follow it and are in the set.
 * </ul>
 *
 * <h2>Rules</h2>
 *
 * Each {@link io.venation.link.model.Mistake} breaks one of them.
 *
 * <ol>
 *   <li>A site confirms round n if all rounds up to n are durable in each stream. The original sends during its own fsync, and acknowledges
 *       after it. No site stores the number of a round. After a start, sites compare their epochs and the end of each stream.
 *   <li>An epoch has the length of each stream at its start. A copy first rewinds each stream to the fork, and then enters the epoch with one
 *       write. It can enter before it has all frames of that start.
 *   <li>An original never continues its epoch after a start, not even after a clean end. A start, a failover and a promotion take the same
 *       steps. The site gets a number, and asks the other sites. Each that answers durably stops following earlier epochs. The site enters the
 *       latest epoch among the answers, and fetches each further frame that belongs to it, also from sites in earlier epochs. Then it begins
 *       its own epoch.
 *   <li>With an arbiter, the number is a new version of the record. Only a member takes over, and that never changes the set.
 *   <li>Only the original of the recorded epoch changes the set. It awaits a site before it asks to admit it, and until it knows that its
 *       request to drop the site has succeeded. It admits a site that has the start of the epoch and the watermark.
 *   <li>After its start, a site confirms nothing before it has read the record, because a restored disk has forgotten later epochs.
 *   <li>A site stores the latest record that it has seen, and refuses an older one. To rebuild the record, a member asks all sites for theirs.
 *       A site that answers gives up its own request. The new record is a take-over, with the set of the latest one.
 *   <li>Without an arbiter, epochs are ordered by promotion, and then by restart. With one confirming copy, a promotion needs the answer of
 *       one other site. A restart needs none.
 * </ol>
 *
 * <h2>Assumptions</h2>
 *
 * <ul>
 *   <li>A run has at most one restored disk, lost record or restored record.
 *   <li>With an arbiter, a restored site is not the only member, and another member answers before it leads. Without one, only the original
 *       is restored, and both other sites answer it.
 *   <li>The record is restored only when each site has seen the latest one.
 * </ul>
 *
 * The models have no damaged frames, retention, new or deleted streams, forced promotions without answers, or second arbiter.
 */
package io.venation.link.model;
