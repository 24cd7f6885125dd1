/**
 * This package is the back end of the web console. {@link milena.http.console.Console} serves the
 * page's requests with the user's permissions ({@link milena.http.console.ClusterAccess}). Lists
 * come from the metadata image, and everything else from Kafka requests to the brokers. The page
 * itself is in the resources.
 */
package milena.http.console;
