/**
 * Where tiered segments lie: a {@link milena.broker.tier.store.SegmentStore}, which Milena's own
 * store makes of plain objects in a folder or a bucket. All calls block.
 */
package milena.broker.tier.store;
