/**
 * This package has the node's authorizers. {@code AclAuthorizer} uses the ACLs in the cluster's
 * metadata, and {@code PluginAuthorizer} wraps a configured plugin. {@link
 * milena.kafka.api.permission} defines the permissions that each API requires.
 */
package milena.kafka.authorization;
