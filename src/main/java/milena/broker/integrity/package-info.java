/**
 * Verifies a broker's local logs in the background, and reports records that are damaged, missing
 * or set aside. {@link milena.broker.integrity.StorageWatch} is the entry point.
 */
package milena.broker.integrity;
