/**
 * This package connects handlers to listeners. Each subject has a {@code *Wiring} class beside its
 * handlers, with one {@link milena.kafka.api.wiring.Api} per API. {@code BrokerWiring} and {@code
 * ControllerWiring} join those lists once in an {@link milena.kafka.api.wiring.ApiTable}, which
 * builds the listener's {@link milena.kafka.api.ApiRegistry}.
 */
package milena.kafka.api.wiring;
