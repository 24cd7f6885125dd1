/**
 * How handlers are put to work. Each subject lists its APIs in a {@code *Wiring} class beside its
 * handlers, one {@link milena.kafka.api.wiring.Api} each. The node joins those lists in an {@link
 * milena.kafka.api.wiring.ApiTable}.
 */
package milena.kafka.api.wiring;
