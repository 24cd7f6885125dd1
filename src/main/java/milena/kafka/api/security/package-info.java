/** The handlers for access rules, SCRAM users and quotas, and the node's own authorizer. */
package milena.kafka.api.security;
