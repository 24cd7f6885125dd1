package milena.node;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;

/** Waits for a change in a node's image. */
final class ImageWait {
  private static final int TIMEOUT_SECONDS = 180;

  private ImageWait() {}

  /** Returns the first image that meets a condition; fails after three minutes. */
  static ClusterImage until(ImageSource images, Predicate<ClusterImage> condition)
      throws Exception {
    CompletableFuture<ClusterImage> met = new CompletableFuture<>();
    ImageSource.Subscription subscription =
        images.subscribe(
            (old, now) -> {
              if (condition.test(now)) {
                met.complete(now);
              }
            });
    try {
      return met.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      throw new AssertionError("It never came to that; it is " + images.current(), e);
    } finally {
      subscription.cancel();
    }
  }
}
