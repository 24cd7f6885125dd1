package milena.broker.reconciler;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;

/** An image source whose images the test publishes. */
final class PublishedImages implements ImageSource {
  private ClusterImage current = ClusterImage.EMPTY;
  private final List<Listener> listeners = new ArrayList<>();

  synchronized void change(UnaryOperator<ClusterImage> change) {
    ClusterImage old = current;
    current = change.apply(old);
    listeners.forEach(listener -> listener.onChange(old, current));
  }

  @Override
  public synchronized ClusterImage current() {
    return current;
  }

  @Override
  public synchronized Subscription subscribe(Listener listener) {
    listeners.add(listener);
    listener.onChange(ClusterImage.EMPTY, current);
    return () -> listeners.remove(listener);
  }
}
