/**
 * The parts of a source that send no requests: deserializers, interceptors, metrics, and the calls
 * to rebalance handlers. For internal use.
 */
package milena.streams.source;
