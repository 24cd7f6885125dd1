/** These tests cover encrypted topics and key management. */
package milena.it.encryption;
