/**
 * This package defines the requests, responses and stored events of groups. Group protocols, the
 * coordinator's actors and the API handlers share them; none of them depends on an API version.
 */
package milena.group.message;
