/**
 * Verifies a broker's local logs in the background, and reports records that are damaged, missing
 * or set aside. Its findings start the repair of a damaged replica. {@link
 * milena.broker.integrity.StorageWatch} is the entry point.
 */
package milena.broker.integrity;
