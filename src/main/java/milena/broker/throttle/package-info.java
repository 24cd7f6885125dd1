/** Limits the bytes a second that a node replicates, or moves between its log directories. */
package milena.broker.throttle;
