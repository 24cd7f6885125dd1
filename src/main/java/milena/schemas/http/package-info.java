/**
 * This package serves the schema registry's REST API, which is Confluent's, on {@code
 * milena.rest.listener}.
 *
 * <p>{@link milena.schemas.http.AllowedOrigins} rejects requests of foreign web pages. {@link
 * milena.schemas.http.RegistryApi} authenticates a request and finds its route, whose handler is in
 * {@code RegistryReads} or {@code RegistryWrites}. The handlers apply the ACLs with {@link
 * milena.schemas.http.RegistryUser}, and leave all other decisions to {@link
 * milena.schemas.runtime.SchemaRegistry}.
 */
package milena.schemas.http;
