/** Restores a stopped node from a backup or from remote storage. */
package milena.backup.node;
