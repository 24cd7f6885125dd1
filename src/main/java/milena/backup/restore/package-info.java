/**
 * Implements the steps of a restore, which {@code milena.backup.node.Restore} runs while the node
 * is stopped.
 *
 * <p>A backup has the layout of a log directory ({@code BackupDirectory}). {@code Rebuild} creates
 * the same from remote storage, except that the records stay there. {@code Placement} copies the
 * logs of either source into the node's directories.
 *
 * <p>A restore writes to remote storage only in its last step ({@code StoreTakeover}), after it has
 * checked whether the old cluster is still running ({@code LivenessCheck}).
 */
package milena.backup.restore;
