/**
 * Implements {@code milena mirror}. The commands reach a source only through the brokers, and do
 * all waiting themselves, so an interrupted command leaves no state behind.
 */
package milena.mirror.cli;
