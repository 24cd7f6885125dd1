/**
 * This package reads the metadata about encryption keys: the id that each name is bound to, and the
 * ids that stored records need. Both follow from settings and from the brokers' announcements.
 */
package milena.metadata.keys;
