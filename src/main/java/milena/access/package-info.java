/**
 * Decides by the access rules what the sender of a request may do, and derives the passwords of
 * delegation tokens. Deterministic.
 */
package milena.access;
