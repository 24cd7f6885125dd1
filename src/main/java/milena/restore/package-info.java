/**
 * The steps of a restore. {@link milena.restore.Rebuild} makes of a tiered store what a backup
 * would be, except that the records stay in the store. {@link milena.restore.Placement} puts the
 * logs of either into a node's directories.
 */
package milena.restore;
