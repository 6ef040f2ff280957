/**
 * Declares and loads the C kernels, and creates the temporary directories of a process.
 *
 * <ul>
 * <li>{@link io.venation.nativehash.internal.NativeHash} declares the kernels. Its methods take memory addresses and return
 *     codes.
 * <li>{@link io.venation.nativehash.internal.NativeLibrary} loads the shared library that contains them.
 * <li>{@link io.venation.nativehash.internal.SystemCipher} calls AES-GCM of the system's OpenSSL or libgcrypt.
 * <li>{@link io.venation.nativehash.internal.ProcessDirectory} is a temporary directory that is deleted even if its process was
 *     killed. The library is extracted to one; the media driver and the benchmarks use others.
 * </ul>
 *
 * <p>The C code rejects unknown rules and flags and negative counts. It cannot check an address, so the caller must.
 * {@code io.venation.hashing.FrameHasher} offers the hash functions with all checks. {@code io.venation.seal} calls the
 * functions that seal and verify frames directly.
 *
 * <p>Contains native functions for the other modules of Venation. It is no part of the public API.
 */
package io.venation.nativehash.internal;
