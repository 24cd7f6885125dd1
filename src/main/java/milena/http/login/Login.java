package milena.http.login;

import milena.access.Requester;

/**
 * A user whose credentials are valid.
 *
 * @param limitMs the time until the user must authenticate again; 0 for no limit
 * @param needsRechecks whether the credentials can be revoked without the node's knowledge
 */
record Login(Requester user, long limitMs, boolean needsRechecks) {}
