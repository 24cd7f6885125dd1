/**
 * Encrypted topics: {@code runtime} manages a broker's keys, {@code node} adds them to a broker,
 * and {@code cli} has the commands. The log encrypts each batch itself, in {@code milena.record}
 * and {@code milena.log.segment}.
 */
package milena.encryption;
