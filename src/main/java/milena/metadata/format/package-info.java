/**
 * This package defines the binary format of metadata events and images, in the metadata log, its
 * snapshots and backups.
 */
package milena.metadata.format;
