/**
 * This package logs administrative changes. {@code ChangeLog} runs between the permission check and
 * the handler, and the other classes describe the changes of each API.
 */
package milena.kafka.api.changes;
