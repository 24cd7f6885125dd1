/**
 * This package decides who may use the console, the metrics and the schema registry. {@link
 * milena.http.login.PortPolicy} derives a port's demands from the Kafka listeners, and {@link
 * milena.http.login.Gate} applies them to each request. {@link milena.http.login.LoginQueue} runs
 * the expensive checks, and {@link milena.http.login.Sessions} caches their results.
 */
package milena.http.login;
