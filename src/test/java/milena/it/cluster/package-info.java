/** These tests cover the metadata quorum, leader elections and partition reassignment. */
package milena.it.cluster;
