/**
 * Loads, starts and closes the plug-ins that a node's settings name: policies, the authorizer,
 * quotas and reporters of metrics.
 */
package milena.node.plugins;
