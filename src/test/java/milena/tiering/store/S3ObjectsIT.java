package milena.tiering.store;

import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import milena.common.config.TierStore;
import milena.testing.FaultProxy;
import milena.testing.FaultProxy.Fault;
import milena.testing.FaultProxy.Request;
import milena.testing.S3Server;
import milena.testing.Slow;
import milena.tiering.store.ObjectStore.Content;
import org.junit.After;
import org.junit.Assert;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.function.ThrowingRunnable;

/** A bucket of S3Proxy, directly and with faults. */
@Category(Slow.class)
public class S3ObjectsIT extends ObjectStoreContract {
  @ClassRule public static final S3Server SERVER = S3Server.withTls();

  /** So many that the server closes the connection of a rejected PUT before they are sent. */
  private static final long UNREAD_BYTES = 64 << 20;

  private static int buckets;

  private final String bucket = "bucket-" + ++buckets;
  private FaultProxy proxy;
  private ObjectStore proxied;

  @Override
  ObjectStore emptyStore() throws IOException {
    SERVER.bucket(bucket);
    proxy = new FaultProxy(SERVER.endpoint());
    proxied = new S3Objects(at(bucket, proxy.endpoint()));
    return new S3Objects(at(bucket, SERVER.endpoint()));
  }

  static TierStore.Bucket at(String name, URI endpoint) {
    return new TierStore.Bucket(
        name, "our/root/", Optional.of(endpoint), Optional.of("us-east-1"), true);
  }

  @After
  public void close() throws IOException {
    proxy.close();
  }

  @Test
  public void anObjectIsPutBelowThePrefixWithOneRequest() throws IOException {
    proxied.put("a/b", Content.of(BYTES));
    assertEquals(List.of("our/root/a/b"), SERVER.keys(bucket));
    assertEquals(List.of(new Request("PUT", "/" + bucket + "/our/root/a/b", "")), proxy.requests());
  }

  /** Over TLS, the SDK signs and frames the body of a PUT in another way. */
  @Test
  public void objectsPassOverTlsOnceTheCertificateIsTrusted() throws IOException {
    TierStore.Bucket secure = at(bucket, SERVER.tlsEndpoint());
    assertFails("-Djavax.net.ssl.trustStore", () -> new S3Objects(secure).list(""));
    SSLSocketFactory usual = HttpsURLConnection.getDefaultSSLSocketFactory();
    HttpsURLConnection.setDefaultSSLSocketFactory(SERVER.trustingSockets());
    try {
      ObjectStore trusting = new S3Objects(secure);
      trusting.put("a", Content.of(BYTES));
      trusting.put("empty", text(""));
      assertEquals(List.of("a", "empty"), trusting.list(""));
      assertArrayEquals(BYTES, read(trusting, "a", 0, BYTES.length));
    } finally {
      HttpsURLConnection.setDefaultSSLSocketFactory(usual);
    }
  }

  @Test
  public void aListHasAllPages() throws IOException {
    List<String> names = IntStream.range(1000, 2100).mapToObj(Integer::toString).toList();
    Path many = Files.createDirectories(SERVER.bucket(bucket).resolve("our/root/many"));
    for (String name : names) {
      Files.createFile(many.resolve(name));
    }
    assertEquals(names, store.list("many/"));
  }

  @Test
  public void aMissingBucketIsNeitherEmptyNorAMissingObject() {
    ObjectStore wrong = new S3Objects(at("no-such-bucket", SERVER.endpoint()));
    String reason = "answers 404 NoSuchBucket (create the bucket, or check its name)";
    assertFails(reason, () -> wrong.list(""));
    assertFails(reason, () -> wrong.get("a", 0, 1));
    assertFails("(create the bucket, or check its name)", () -> wrong.put("a", Content.of(BYTES)));
    assertFails(reason, () -> wrong.put("a", zeros(UNREAD_BYTES)));
  }

  @Test
  public void wrongCredentialsAreNamedAndNotShown() {
    System.setProperty("aws.secretAccessKey", "a-wrong-secret");
    try {
      assertFails("403 SignatureDoesNotMatch (check the credentials)", () -> store.list(""));
      assertFails("(check the credentials", () -> store.put("a", Content.of(BYTES)));
      assertFails("(check the credentials", () -> store.put("a", zeros(UNREAD_BYTES)));
    } finally {
      S3Server.logIn();
    }
  }

  @Test
  public void eachRejectionHasItsReason() throws IOException {
    assertRejection(Fault.UNAVAILABLE, "503 SlowDown (it is overloaded or unavailable)");
    assertRejection(Fault.DENIED, "403 AccessDenied (check the credentials, and that they may");
    assertRejection(Fault.ARCHIVED, "403 InvalidObjectState (the object is archived: restore it");
    assertRejection(Fault.FULL, "507 XMinioStorageFull (it is full)");
    proxy.reject();
    assertFails(proxy.endpoint() + " accepts no connections", () -> proxied.list(""));
    proxy.heal();
    assertEquals(List.of(), proxied.list(""));
  }

  private void assertRejection(Fault fault, String reason) {
    try (FaultProxy.Rule rule = proxy.spoil(fault, any -> true)) {
      assertFails(reason, () -> proxied.put("a", Content.of(BYTES)));
      assertTrue("few attempts", rule.hits() <= 2);
    }
  }

  @Test
  public void aPutThatIsCutOffLeavesNoObject() {
    proxy.spoil(Fault.RESET, Request::isPut);
    assertFails(proxy.endpoint().toString(), () -> proxied.put("a", Content.of(BYTES)));
    Assert.assertThrows(StoreException.Missing.class, () -> store.get("a", 0, BYTES.length));
  }

  @Test
  public void aPutWhoseResponseIsLostIsRepeatedFromItsBeginning() throws IOException {
    proxy.spoil(Fault.ANSWER_LOST, request -> proxy.requests().size() == 1);
    proxied.put("a", Content.of(BYTES));
    assertArrayEquals(BYTES, store.get("a", 0, BYTES.length));
  }

  @Test
  public void noPartOfARangePassesForTheWhole() throws IOException {
    store.put("a", Content.of(BYTES));
    for (Fault fault : List.of(Fault.HALF, Fault.RESET)) {
      proxy.spoil(fault, Request::isRead);
      Assert.assertThrows(StoreException.class, () -> read(proxied, "a", 10, 1000));
      Assert.assertThrows(StoreException.class, () -> proxied.get("a", 10, BYTES.length));
      proxy.heal();
    }
  }

  @Test
  public void silenceEndsAListAndAPutWhoseBytesAreNotTaken() {
    ObjectStore impatient = new S3Objects(at(bucket, proxy.endpoint()), Duration.ofMillis(300));
    proxy.spoil(Fault.SILENT, any -> true);
    assertFails(" doesn't respond", () -> impatient.list(""));
    assertFails(" doesn't respond", () -> impatient.put("a", zeros(1 << 30)));
  }

  @Test
  public void theTimeOfAPacedContentIsNoSilence() throws IOException {
    Duration silence = Duration.ofSeconds(5);
    store.put("warm", text(""));
    AtomicInteger passes = new AtomicInteger(); // the first is for the checksum
    Supplier<InputStream> paced =
        () ->
            new ByteArrayInputStream(BYTES) {
              @Override
              public synchronized int read(byte[] into, int offset, int length) {
                if (pos < 500_000 && pos + length >= 500_000 && passes.incrementAndGet() > 1) {
                  LockSupport.parkNanos(silence.toNanos() * 3 / 2);
                }
                return super.read(into, offset, length);
              }
            };
    new S3Objects(at(bucket, SERVER.endpoint()), silence).put("a", content(BYTES.length, paced));
    assertArrayEquals(BYTES, store.get("a", 0, BYTES.length));
  }

  /** More than the heap of a test could hold. */
  static Content zeros(long size) {
    return content(
        size,
        () ->
            new InputStream() {
              @Override
              public int read() {
                return -1;
              }

              @Override
              public int read(byte[] into, int offset, int length) {
                return length;
              }
            });
  }

  static void assertFails(String reason, ThrowingRunnable call) {
    StoreException failure = Assert.assertThrows(StoreException.class, call);
    assertTrue(failure.getMessage(), failure.getMessage().contains(reason));
    assertFalse(failure instanceof StoreException.Missing);
    assertFalse(failure.getMessage(), failure.getMessage().contains("secret"));
  }
}
