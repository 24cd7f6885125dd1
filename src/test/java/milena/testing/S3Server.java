package milena.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import milena.node.FreePorts;
import org.junit.rules.TemporaryFolder;

/**
 * S3Proxy as a process on loopback, which checks signatures. Use it as a rule, or with {@link
 * #start} and {@link #close}. While it runs, nodes in this JVM find its credentials; other
 * processes need {@link #ENVIRONMENT}.
 */
public final class S3Server extends TemporaryFolder implements AutoCloseable {
  public static final String KEY_ID = "test-key";
  public static final String SECRET = "test-secret-word";

  /** The credentials, and no questions to a cloud's metadata service. */
  public static final Map<String, String> ENVIRONMENT =
      Map.of(
          "AWS_ACCESS_KEY_ID", KEY_ID,
          "AWS_SECRET_ACCESS_KEY", SECRET,
          "AWS_EC2_METADATA_DISABLED", "true");

  private boolean hasTls;
  private TestKeys keys;
  private Process process;
  private int port;
  private int tlsPort;

  /** A rule whose server also has a {@link #tlsEndpoint}. */
  public static S3Server withTls() {
    S3Server server = new S3Server();
    server.hasTls = true;
    return server;
  }

  public static S3Server start() throws IOException {
    S3Server server = new S3Server();
    server.before();
    return server;
  }

  /** Gives this JVM the credentials. They stay, and are of no use elsewhere. */
  public static void logIn() {
    System.setProperty("aws.disableEc2Metadata", "true");
    System.setProperty("aws.accessKeyId", KEY_ID);
    System.setProperty("aws.secretAccessKey", SECRET);
  }

  @Override
  protected void before() throws IOException {
    logIn();
    create();
    List<Integer> ports = FreePorts.some(2);
    port = ports.get(0);
    tlsPort = ports.get(1);
    Path home = getRoot().toPath();
    Path settings =
        Files.write(
            home.resolve("s3proxy.properties"),
            List.of(
                "s3proxy.endpoint=" + endpoint(),
                "s3proxy.authorization=aws-v4",
                "s3proxy.identity=" + KEY_ID,
                "s3proxy.credential=" + SECRET,
                "jclouds.provider=filesystem-nio2",
                "jclouds.filesystem.basedir=" + newFolder("buckets")));
    if (hasTls) {
      keys = TestKeys.make(home.resolve("keys.p12"), "CN=s3", "ip:127.0.0.1");
      Files.write(
          settings,
          List.of(
              "s3proxy.secure-endpoint=" + tlsEndpoint(),
              "s3proxy.keystore-path=" + keys.file(),
              "s3proxy.keystore-password=" + TestKeys.PASSWORD),
          StandardOpenOption.APPEND);
    }
    process =
        Programs.command(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                Path.of("target", "s3proxy").toAbsolutePath() + "/*",
                "org.gaul.s3proxy.Main",
                "--properties",
                settings.toString())
            .redirectErrorStream(true)
            .redirectOutput(home.resolve("s3proxy.log").toFile())
            .start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    awaitPort(home.resolve("s3proxy.log"));
  }

  private void awaitPort(Path log) throws IOException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(90);
    while (process.isAlive() && System.nanoTime() < deadline) {
      try {
        new Socket(InetAddress.getLoopbackAddress(), port).close();
        return;
      } catch (IOException notYet) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
      }
    }
    String said = Files.readString(log);
    close();
    throw new IOException("S3Proxy doesn't start; `mvn verify -Pslow` downloads it. " + said);
  }

  public URI endpoint() {
    return URI.create("http://127.0.0.1:" + port);
  }

  public URI tlsEndpoint() {
    return URI.create("https://127.0.0.1:" + tlsPort);
  }

  /** Sockets that trust the certificate of the {@link #tlsEndpoint}. */
  public SSLSocketFactory trustingSockets() {
    return keys.context(keys).getSocketFactory();
  }

  /** The bucket's folder, with a file for each object. Creates the bucket if it is missing. */
  public Path bucket(String name) {
    try {
      return Files.createDirectories(getRoot().toPath().resolve("buckets").resolve(name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The keys of a bucket's objects, sorted. */
  public List<String> keys(String name) {
    Path bucket = bucket(name);
    while (true) {
      try (Stream<Path> files = Files.walk(bucket)) {
        return files
            .filter(Files::isRegularFile)
            .map(file -> bucket.relativize(file).toString())
            .sorted()
            .toList();
      } catch (UncheckedIOException changing) {
        // A file went while it was looked at.
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** A node's settings for this bucket, which is created. */
  public Map<String, String> settings(String bucket) {
    return settings(bucket, endpoint());
  }

  /** The same through a {@link FaultProxy}. */
  public Map<String, String> settings(String bucket, URI endpoint) {
    bucket(bucket);
    return Map.of(
        "milena.tier.store",
        "s3://" + bucket,
        "milena.tier.s3.endpoint",
        endpoint.toString(),
        "milena.tier.s3.region",
        "us-east-1");
  }

  @Override
  protected void after() {
    close();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
    delete();
  }
}
