/** These tests cover classic, consumer, share and streams groups, and dead-letter topics. */
package milena.it.group;
