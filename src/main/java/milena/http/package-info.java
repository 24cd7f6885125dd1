/**
 * This package serves the node's HTTP port, for health checks, metrics and the console. The port is
 * off unless {@code milena.http.listener} is set. A second server, on {@code milena.rest.listener},
 * serves the schema registry.
 *
 * <p>{@link milena.http.HttpServer} routes requests to {@link milena.http.HttpHandler}s by path
 * prefix.
 */
package milena.http;
