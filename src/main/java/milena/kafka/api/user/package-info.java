/**
 * The APIs for what the cluster keeps about its users: access rules, SCRAM credentials, quotas and
 * delegation tokens. The node's authorizers are here, too, since they read and change the rules.
 */
package milena.kafka.api.user;
