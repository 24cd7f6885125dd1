/**
 * Validates produced records against the schema registry, for topics that ask for it.
 *
 * <p>{@code ProduceHandler} → {@code CheckedAppends}, which keeps each sender's order → {@code
 * PendingValidation}, which chooses the thread and the registry's image → the replica. Streams'
 * sinks take the same path. Followers, mirrors and coordinators append without it.
 */
package milena.schemas.api;
