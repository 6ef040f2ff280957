/** Contains the paths, modes and system calls that source and target share. Applications must not use it. */
package io.venation.file.internal;
