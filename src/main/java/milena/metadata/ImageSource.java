package milena.metadata;

/**
 * Provides a node's newest {@link ClusterImage}, and notifies subscribers of later ones.
 * Thread-safe.
 */
public interface ImageSource {

  /** The newest image that this node has applied; {@link ClusterImage#EMPTY} at first. */
  ClusterImage current();

  /**
   * Notifies the listener of every change from now on. The first call goes from {@link
   * ClusterImage#EMPTY} to the current image. Calls come in order and one at a time, may skip
   * images, and must not block.
   */
  Subscription subscribe(Listener listener);

  @FunctionalInterface
  interface Listener {
    void onChange(ClusterImage old, ClusterImage now);
  }

  /** Ends a subscription; a call in progress may still finish. */
  @FunctionalInterface
  interface Subscription {
    void cancel();
  }
}
