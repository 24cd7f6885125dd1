package milena.tiering.store;

import java.io.IOException;
import java.nio.channels.WritableByteChannel;
import java.time.Duration;
import java.util.Base64;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import milena.common.config.TierStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.DeleteObjectResponse;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Stores objects below a prefix in an S3 bucket, through the AWS SDK. Each object is uploaded with
 * one request, and streams through small buffers.
 */
public final class S3Objects implements ObjectStore {
  /** A request fails when the server neither takes nor gives a byte for this long. */
  private static final Duration SILENCE = Duration.ofSeconds(20);

  /** A list fails that has more pages: up to ten million names in one directory. */
  private static final int PAGES_MAX = 10_000;

  private static final String NO_S3 = "its server doesn't respond as S3 does (check the endpoint)";

  private static final Logger LOG = LoggerFactory.getLogger(S3Objects.class);

  private final TierStore.Bucket bucket;
  private final S3Connections connections;
  private final AtomicBoolean hasSeenVersioning = new AtomicBoolean();
  private S3Client client;
  private volatile boolean isClosed;

  /**
   * Sends no request. The first call creates the client, and finds the region and the credentials.
   */
  public S3Objects(TierStore.Bucket bucket) {
    this(bucket, SILENCE);
  }

  S3Objects(TierStore.Bucket bucket, Duration silence) {
    this.bucket = bucket;
    this.connections = new S3Connections(silence);
  }

  @Override
  public void put(String key, Content content) throws IOException {
    String name = nameOf(key);
    // The server rejects a body that doesn't match. Buckets with Object Lock require the header.
    String md5 = Base64.getEncoder().encodeToString(content.md5());
    PutObjectResponse response =
        call(
            key,
            s3 -> {
              S3Upload upload = new S3Upload(content, connections);
              try (upload) {
                return s3.putObject(
                    request -> request.bucket(bucket.name()).key(name).contentMD5(md5),
                    RequestBody.fromContentProvider(
                        upload::open, content.sizeInBytes(), "application/octet-stream"));
              } catch (RuntimeException e) {
                RuntimeException failure = upload.explain(e);
                if (S3Failures.isCutOff(failure)) {
                  // A server may reject a PUT and close the connection without reading the body.
                  // The JDK then drops the response, but a list mostly fails for the same reason.
                  s3.listObjectsV2(list -> list.bucket(bucket.name()).prefix(name).maxKeys(1));
                }
                throw failure;
              }
            });
    // A proxy's page may come with 200, too. An S3 server returns an ETag.
    if (response.eTag() == null) {
      throw new StoreException(NO_S3);
    }
  }

  @Override
  public byte[] get(String key, long position, int maxBytes) throws IOException {
    String name = nameOf(key);
    return call(
        key,
        s3 -> {
          ResponseInputStream<GetObjectResponse> body = open(s3, name, position, "");
          long length = lengthOf(key, body.response(), position);
          if (length > maxBytes) {
            throw StoreException.tooLong(key);
          }
          byte[] bytes = new byte[(int) length];
          Transfer.fill(key, body, bytes, bytes.length);
          body.close();
          return bytes;
        });
  }

  @Override
  public void read(String key, long position, long length, WritableByteChannel into)
      throws IOException {
    String name = nameOf(key);
    if (length > 0) {
      call(
          key,
          s3 -> {
            ResponseInputStream<GetObjectResponse> body =
                open(s3, name, position, Long.toString(position + length - 1));
            if (lengthOf(key, body.response(), position) < length) {
              throw StoreException.tooShort(key);
            }
            Transfer.copy(key, body, length, into);
            body.close();
            return null;
          });
    }
  }

  /**
   * @param last the position of the last byte; empty for the object's end
   */
  private ResponseInputStream<GetObjectResponse> open(
      S3Client s3, String name, long position, String last) {
    // An empty object has no range.
    String range = position == 0 && last.isEmpty() ? null : "bytes=" + position + "-" + last;
    return s3.getObject(request -> request.bucket(bucket.name()).key(name).range(range));
  }

  /** How many bytes the response has, which must begin where they were asked for. */
  private static long lengthOf(String key, GetObjectResponse response, long position)
      throws StoreException {
    Long length = response.contentLength();
    if (length == null || length < 0) {
      throw new StoreException(
          "it doesn't report how many bytes of the object " + key + " it returns");
    }
    String range = response.contentRange();
    if (range == null
        ? position > 0
        : !range.startsWith("bytes " + position + "-" + (position + length - 1) + "/")) {
      throw new StoreException(
          "it returns other bytes of the object " + key + " than were requested");
    }
    return length;
  }

  @Override
  public SortedMap<String, Long> sizes(String directory) throws IOException {
    String prefix = bucket.prefix() + ObjectKeys.directory(directory);
    ListObjectsV2Request.Builder request =
        ListObjectsV2Request.builder().bucket(bucket.name()).prefix(prefix).delimiter("/");
    SortedMap<String, Long> sizes = new TreeMap<>();
    BiConsumer<String, Long> add =
        (name, size) -> {
          if (name != null && name.startsWith(prefix) && !name.equals(prefix)) {
            sizes.put(name.substring(prefix.length()), size);
          }
        };
    for (int pages = 0; pages < PAGES_MAX; pages++) {
      ListObjectsV2Response page = call(null, s3 -> s3.listObjectsV2(request.build()));
      // The SDK reads any other page of XML as an empty list.
      if (page.isTruncated() == null) {
        throw new StoreException(NO_S3);
      }
      page.commonPrefixes().forEach(each -> add.accept(each.prefix(), 0L));
      for (S3Object each : page.contents()) {
        if (each.size() == null) {
          throw new StoreException("its listing of " + prefix + " has no object sizes");
        }
        add.accept(each.key(), each.size());
      }
      if (!page.isTruncated()) {
        return sizes;
      }
      String next = page.nextContinuationToken();
      if (next == null || next.equals(request.build().continuationToken())) {
        break;
      }
      request.continuationToken(next);
    }
    throw new StoreException("its listing of " + prefix + " has no end");
  }

  @Override
  public void delete(String key) throws IOException {
    String name = nameOf(key);
    try {
      DeleteObjectResponse response =
          call(key, s3 -> s3.deleteObject(request -> request.bucket(bucket.name()).key(name)));
      if (Boolean.TRUE.equals(response.deleteMarker()) && !hasSeenVersioning.getAndSet(true)) {
        LOG.warn(
            "The bucket of {} has versioning, so deleted objects remain as noncurrent versions."
                + " Retention frees no space unless a lifecycle rule expires noncurrent versions"
                + " and delete markers.",
            bucket);
      }
    } catch (StoreException.Missing e) {
      // Some servers say so; Amazon's doesn't.
    }
  }

  private String nameOf(String key) {
    return bucket.prefix() + ObjectKeys.object(key);
  }

  private interface Call<T> {
    T to(S3Client s3) throws IOException;
  }

  /**
   * A call that fails loses its connection, and with it what is left of the response.
   *
   * @param key null for a list
   */
  private <T> T call(String key, Call<T> call) throws IOException {
    boolean isDone = false;
    try {
      T result = call.to(client());
      isDone = true;
      return result;
    } catch (RuntimeException e) {
      throw S3Failures.of(e, key, bucket);
    } finally {
      connections.endCall(isDone);
    }
  }

  private synchronized S3Client client() throws StoreException {
    if (isClosed) {
      throw new StoreException("the node has closed it");
    }
    if (client == null) {
      client = connections.clientOf(bucket);
    }
    return client;
  }

  /** Calls that have begun end by themselves. The client has no threads, and shares its sockets. */
  @Override
  public void close() {
    isClosed = true;
  }

  @Override
  public String toString() {
    return bucket.toString();
  }
}
