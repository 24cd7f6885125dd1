/**
 * This package evaluates ACLs, and derives the HMACs of delegation tokens. Its classes are
 * deterministic.
 */
package milena.access;
