/** These tests send raw requests: every API version, malformed input and oversized requests. */
package milena.it.protocol;
