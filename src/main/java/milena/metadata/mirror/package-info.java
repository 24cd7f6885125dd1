/**
 * Holds the metadata of mirroring. A {@link milena.metadata.mirror.MirrorSource} is another
 * cluster, and a {@link milena.metadata.mirror.MirrorTopic} follows one of its topics until it is
 * promoted. The controller changes both in {@code MirrorDecisions}.
 */
package milena.metadata.mirror;
