/**
 * This package authenticates HTTP clients as the users of a Kafka listener, for the console and the
 * schema registry. {@link milena.http.login.LoginQueue} runs the expensive checks, and {@link
 * milena.http.login.Sessions} caches their results.
 */
package milena.http.login;
