/** These tests check compatibility with the data, messages and public API of earlier releases. */
package milena.upgrade;
