package milena.http.console;

/** A page of the console's JSON API. */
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

  /** A change. Only a writable console runs it, and only for a POST. */
  @FunctionalInterface
  interface Action extends ConsolePage {
    Object write(ClusterAccess cluster, Query query, byte[] body);

    @Override
    default Object read(ClusterAccess cluster, int self, Query query) {
      throw new HttpFailure(405, "This path accepts only POST.");
    }
  }
}
