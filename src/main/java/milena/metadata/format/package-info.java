/** The bytes of metadata events and images, in the metadata log, its snapshots and backups. */
package milena.metadata.format;
