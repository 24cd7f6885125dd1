/**
 * Implements remote storage with Apache Kafka's two plugins (KIP-405). The storage plugin ({@code
 * RemoteStorageManager}) transfers segments, and the metadata plugin ({@code
 * RemoteLogMetadataManager}) keeps their list. {@link milena.tiering.store.plugin.PluginSegments}
 * is the entry point; leaders and readers use it like any other {@code SegmentStore}. Only a node
 * with such plugins loads these classes, which need {@code kafka-storage-api}.
 */
package milena.tiering.store.plugin;
