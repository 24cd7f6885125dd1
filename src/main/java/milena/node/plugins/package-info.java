/**
 * Loads, starts and closes a node's plugins: policies, the authorizer, the quota callback, metrics
 * reporters, group plugins and tiered storage plugins.
 */
package milena.node.plugins;
