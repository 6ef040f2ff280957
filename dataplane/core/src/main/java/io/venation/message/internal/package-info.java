/** Packs messages into frames, and unpacks them. This package is not part of the API. */
package io.venation.message.internal;
