/** Parts of a file transfer that the command shares. */
package io.venation.transfer.internal;
