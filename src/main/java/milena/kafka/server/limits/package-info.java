/**
 * This package limits the resources that clients can use: memory for frames, parsed requests,
 * authentication and unread responses, the length of names, and quotas. Each class documents what
 * happens at its limit, and none depends on the connection classes.
 */
package milena.kafka.server.limits;
