/**
 * This package defines the permissions that each API requires.
 *
 * <p>Authorization passes through {@code Api} → {@code PermissionCheck} → {@code ItemList} → {@code
 * ItemRule} → {@code Access} → {@code AclAuthorizer} → {@code AclDecisions}. On a node with an
 * authorizer, a check runs before each handler. The check removes the denied items and passes on
 * the rest of the request, so handlers know nothing about ACLs. Errors for the denied items are
 * appended to the response; kafka-clients builds them where it can.
 *
 * <p>Fetch and the share consumer APIs call the authorizer themselves, because their sessions and
 * waiting requests outlive ACL changes.
 */
package milena.kafka.api.permission;
