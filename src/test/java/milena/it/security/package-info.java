/** These tests cover TLS, SASL and ACLs. */
package milena.it.security;
