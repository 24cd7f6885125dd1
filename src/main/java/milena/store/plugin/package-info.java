/**
 * A store made of Apache Kafka's two plug-ins (KIP-405). The storage plug-in moves segments ({@code
 * RemoteStorageManager}), and the metadata plug-in remembers which there are ({@code
 * RemoteLogMetadataManager}). {@link milena.store.plugin.PluginSegments} is the way in. Only a node
 * with such plug-ins loads these classes, which need {@code kafka-storage-api}.
 */
package milena.store.plugin;
