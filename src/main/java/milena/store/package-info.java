/**
 * Where tiered segments lie: a {@link milena.store.SegmentStore}, which Milena's own store makes of
 * plain objects in a folder or a bucket. All calls block.
 */
package milena.store;
