/**
 * The permissions that each API needs. On a node with an authorizer, a {@link
 * milena.kafka.api.permission.PermissionCheck} stands in front of each handler and hands on what
 * the sender may do, so that handlers know nothing of rules.
 */
package milena.kafka.api.permission;
