/** Parts of a node that only the trials and benchmarks of Venation use. They can change in each release. */
package io.venation.host.internal;
