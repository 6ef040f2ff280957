/**
 * Runs all streams of one site in their present roles. It collects the facts for the decisions in {@code replica}, and carries them out. Each
 * class uses only those below it:
 *
 * <pre>
 *   SiteStreams                                    the turns of the site's thread
 *   Arbitration, Together                          move, create and delete the streams of a group
 *   ListedStreams, RecordMigration                 let the streams follow the record of an arbiter
 *   StreamTable, SiteStream                        open the streams, and make their reports
 *   RoleChanges, Calls, Following, the seats       the parts of one stream
 *   StreamContext, SiteContext, Group              what those parts know
 * </pre>
 *
 * <p>{@code Promotion}, {@code OrderWait} and {@code Deletion} run in the process of a command.
 */
package io.venation.link.internal.site;
