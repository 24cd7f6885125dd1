/**
 * Loads, starts and closes the plug-ins that a node's settings name: policies, the authorizer,
 * quotas, reporters of metrics, those of groups, and those of tiered storage.
 */
package milena.node.plugins;
