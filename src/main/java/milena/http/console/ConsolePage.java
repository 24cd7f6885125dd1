package milena.http.console;

/** A page that an optional feature adds to the console's JSON API. */
@FunctionalInterface
public interface ConsolePage {
  /**
   * Returns the value to send as JSON. It may block on brokers.
   *
   * @param cluster has the user's permissions
   * @param self this broker's id
   * @throws HttpFailure for an error response
   */
  Object read(ClusterAccess cluster, int self, Query query);
}
