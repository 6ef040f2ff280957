/**
 * Reads file trees from disk into objects, and writes objects back to disk.
 *
 * <pre>
 *   directory ──► FileTreeWalk ──► FileTreeImporter ──► store
 *   store ──► FileTreeRestorer ──► TargetFileTree ──► FileSink ──► directory
 * </pre>
 *
 * <p>A {@code FileCommitter} makes files durable and renames them. At the end, the tree deletes surplus entries,
 * creates links and sets the attributes of directories.
 *
 * <p>File names are bytes everywhere, in every locale. Writes stay below the target directory, even if another process
 * replaces a directory by a symbolic link.
 */
package io.venation.file;
