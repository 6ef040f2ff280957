package io.venation.host;

import io.venation.ledger.Epoch;
import io.venation.receipt.Digest;
import java.util.List;

/**
 * A change of members that do not trust each other. It waits for more signatures.
 *
 * @param members     the next members.
 * @param trust       whether they trust each other.
 * @param signers     current members that have signed the change.
 * @param neededCount number of current members that must sign it.
 */
public record PlannedChange(List<Digest> members, Epoch.Trust trust, List<Digest> signers, int neededCount) {}
