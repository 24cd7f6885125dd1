/**
 * Backup and restore: {@code cli} has both commands, {@code node} restores a stopped node's
 * directories, and {@code restore} has the steps of that.
 */
package milena.backup;
