/**
 * Spreads replicas over racks first, and over brokers second. The controller, reassignment plans
 * and the health check share these rules.
 */
package milena.metadata.placement;
