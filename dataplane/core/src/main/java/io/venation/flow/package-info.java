/** Contains the deprecated names of the types in {@link io.venation.seal}. Each forwards to its successor. */
package io.venation.flow;
