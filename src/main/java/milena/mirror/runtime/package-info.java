/**
 * Runs everything about mirrors except the copying of records.
 *
 * <p>Each broker has a {@code SourceActor} for each source in the metadata. On one broker, its
 * {@code MirrorReconciler} compares both clusters every few seconds, and sends the differences to
 * the controller. {@code MirrorRequests} serves {@code milena mirror} on any broker: a {@code
 * MirrorSurvey} combines the leaders' {@code LedMirrors} with the results of {@code SourceQueries},
 * and {@code SourceComparison} gives the verdicts.
 *
 * <p>This work is rare and sequential, so it blocks threads outside the actors, always with a
 * timeout.
 */
package milena.mirror.runtime;
