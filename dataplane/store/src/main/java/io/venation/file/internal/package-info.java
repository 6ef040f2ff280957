/** Rules that the copies of files share between packages. Applications must not use them. */
package io.venation.file.internal;
