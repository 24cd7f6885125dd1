/**
 * Encrypted topics: {@code runtime} manages a broker's keys, and {@code cli} has the commands. The
 * log encrypts each batch itself, in {@code milena.record} and {@code milena.log.segment}.
 */
package milena.encryption;
