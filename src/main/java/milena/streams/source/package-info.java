/**
 * Contains the internal parts of a source that send no requests: deserializers, interceptors,
 * metrics, rebalance callbacks and shutdown rules.
 */
package milena.streams.source;
