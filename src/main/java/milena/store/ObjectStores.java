package milena.store;

import java.util.stream.Stream;
import milena.common.StartFailure;
import milena.common.config.TierConfig;
import milena.common.config.TierStore;

/** Opens the {@link ObjectStore} that {@code milena.tier.store} names. */
public final class ObjectStores {
  private ObjectStores() {}

  /**
   * The objects of a folder or a bucket, which the caller closes.
   *
   * @throws StartFailure if a library is missing, or the store is one of plug-ins
   */
  public static ObjectStore open(TierStore store) {
    if (store instanceof TierStore.Folder folder) {
      return new FolderObjects(folder.path());
    }
    if (store instanceof TierStore.Bucket bucket) {
      requireSdk(bucket, ObjectStores.class.getClassLoader());
      return new S3Objects(bucket);
    }
    throw new StartFailure(
        "The plug-in %s keeps only segments: this needs a folder or a bucket in %s."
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
          "The store "
              + bucket
              + " needs the AWS SDK 2.30 or later: add the artifacts s3, sts and"
              + " url-connection-client of software.amazon.awssdk to this program.");
    }
  }
}
