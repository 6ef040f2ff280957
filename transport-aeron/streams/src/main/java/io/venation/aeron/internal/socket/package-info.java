/** Sends and receives several datagrams with one system call, and sets the options of sockets that the JDK lacks. */
package io.venation.aeron.internal.socket;
