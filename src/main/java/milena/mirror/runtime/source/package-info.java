/**
 * Mirrors topics from another cluster. Each broker has one {@link
 * milena.mirror.runtime.source.SourceClient} per source, which sends all requests to that cluster.
 * {@code MirrorFetchers} copies the records of the partitions that the broker leads. The decisions
 * are in {@code milena.mirror.core}.
 */
package milena.mirror.runtime.source;
