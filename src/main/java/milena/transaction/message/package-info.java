/**
 * This package defines the requests, responses and the stored state of transactional ids. The
 * coordinator's decisions, its actors and the API handlers share them; none of them depends on an
 * API version.
 */
package milena.transaction.message;
