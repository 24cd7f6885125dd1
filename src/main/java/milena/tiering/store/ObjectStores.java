package milena.tiering.store;

import java.util.stream.Stream;
import milena.common.StartFailure;
import milena.common.config.TierConfig;
import milena.common.config.TierStore;

/** Opens the {@link ObjectStore} that {@code milena.tier.store} names. */
public final class ObjectStores {
  private ObjectStores() {}

  /**
   * The objects of a directory or a bucket, which the caller closes.
   *
   * @throws StartFailure if a library is missing, or remote storage is one of plugins
   */
  public static ObjectStore open(TierStore store) {
    if (store instanceof TierStore.Directory directory) {
      return new DirectoryObjects(directory.path());
    }
    if (store instanceof TierStore.Bucket bucket) {
      requireSdk(bucket, ObjectStores.class.getClassLoader());
      return new S3Objects(bucket);
    }
    throw new StartFailure(
        "The plugin %s keeps only segments: this needs a directory or a bucket in %s."
            .formatted(store, TierConfig.STORE));
  }

  /** Looks for the classes, and doesn't load them. */
  static void requireSdk(TierStore.Bucket bucket, ClassLoader loader) {
    if (Stream.of(
            "services/s3/S3Client",
            "http/urlconnection/UrlConnectionHttpClient",
            "core/checksums/RequestChecksumCalculation")
        .anyMatch(
            name -> loader.getResource("software/amazon/awssdk/" + name + ".class") == null)) {
      throw new StartFailure(
          "Remote storage "
              + bucket
              + " needs the AWS SDK 2.30 or later: add the artifacts s3, sts and"
              + " url-connection-client of software.amazon.awssdk to this application.");
    }
  }
}
