/** The layout of the nodes of files and directories, and their division into chunks. */
package io.venation.object.internal;
