/**
 * Loads, starts and closes the plug-ins that a node's settings name: policies, the authorizer,
 * quotas, reporters of metrics, and those of groups.
 */
package milena.node.plugins;
