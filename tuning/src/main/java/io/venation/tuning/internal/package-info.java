/** Finds the default places of a user's files. It is not part of the API. */
package io.venation.tuning.internal;
