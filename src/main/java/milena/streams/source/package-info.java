/**
 * The parts of a source that send no requests: deserializers, interceptors, metrics, the calls to
 * rebalance handlers, and the rules for its end. For internal use.
 */
package milena.streams.source;
