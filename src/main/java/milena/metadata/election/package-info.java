/**
 * This package contains Kafka's rules for one partition's leader, ISR, ELR and reassignment. They
 * assume that these replicas have kept their records; {@code milena.metadata.recovery} handles
 * those that have not.
 */
package milena.metadata.election;
