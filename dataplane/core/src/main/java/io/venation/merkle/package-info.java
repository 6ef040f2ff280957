/**
 * Builds Merkle trees over any number of entries, and proves what they contain, as Certificate Transparency does (RFC
 * 9162 §2.1). Any hash function with 32 bytes of output can be used.
 *
 * <pre>
 *   7 entries         root                      leaf  = H(0 ‖ entry)
 *                   /      \                    node  = H(1 ‖ left ‖ right)
 *                  k        l                   empty = H()
 *                /   \     /  \
 *               g     h   i    d6               The left child of a node is the largest full subtree
 *              / \   / \  / \                   that leaves at least one entry for the right child.
 *             d0 d1 d2 d3 d4 d5
 *
 *   MerkleTree     keeps all hashes; returns roots of earlier sizes, inclusion and consistency proofs
 *   CompactRange   keeps about log₂ n hashes; appends, merges, returns the root
 *   TreeHead       size and root; a verifier trusts it and checks proofs against it
 * </pre>
 *
 * <p>An index and a size count entries. Levels count from the leaves, which are level 0. These classes are not for the
 * hot path and may allocate, but never an amount that another party claims.
 */
package io.venation.merkle;
