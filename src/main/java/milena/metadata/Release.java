package milena.metadata;

/**
 * A leader's consent to be replaced. It promises that the successor has every record that the
 * leader acknowledges in this epoch.
 *
 * @param successor {@link #ANY_SUCCESSOR}, unless a shutdown can't wait for the whole ISR any
 *     longer. Then it is the follower with the most records
 */
public record Release(Leadership leadership, int successor) {
  public static final int ANY_SUCCESSOR = -1;

  public static Release toAny(Leadership leadership) {
    return new Release(leadership, ANY_SUCCESSOR);
  }

  public boolean namesSuccessor() {
    return successor != ANY_SUCCESSOR;
  }

  public boolean allows(int broker) {
    return !namesSuccessor() || successor == broker;
  }
}
