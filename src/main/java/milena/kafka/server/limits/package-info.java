/**
 * What clients may take of a node: memory for their frames, parsed requests, logins and unread
 * responses, the length of their names, and their quotas. Each class says what happens at its
 * limit. None knows the connections that ask it.
 */
package milena.kafka.server.limits;
