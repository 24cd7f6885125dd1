/**
 * Tests streams that are composed from a seed. A {@link milena.streams.generated.StreamPlan} names
 * the parts and the faults, a {@link milena.streams.generated.StreamCase} runs it, and a {@link
 * milena.streams.generated.RecordLedger} checks the results.
 */
package milena.streams.generated;
