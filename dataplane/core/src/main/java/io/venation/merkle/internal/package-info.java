/** Builds Merkle trees and their proofs. */
package io.venation.merkle.internal;
