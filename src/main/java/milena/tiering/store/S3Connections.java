package milena.tiering.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import milena.common.config.TierStore;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/**
 * Sets up the AWS SDK client and its JDK connections. There is only an inactivity timeout: a
 * throttled PUT may take hours, and the SDK's own timeouts would interrupt a thread that reads a
 * segment file.
 */
final class S3Connections {
  /** The second attempt covers a connection that died while idle. Callers retry later anyway. */
  private static final int ATTEMPTS = 2;

  /** After "Expect: 100-continue", the JDK drops the body of an error response, with its code. */
  private static final class NoExpectHeader implements ExecutionInterceptor {
    @Override
    public SdkHttpRequest modifyHttpRequest(
        Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
      return context.httpRequest().toBuilder().removeHeader("Expect").build();
    }
  }

  private final Duration silence;
  private final ThreadLocal<HttpURLConnection> current = new ThreadLocal<>();

  S3Connections(Duration silence) {
    this.silence = silence;
  }

  Duration silence() {
    return silence;
  }

  S3Client clientOf(TierStore.Bucket bucket) {
    // The JDK reuses a connection only with the same factory.
    SSLSocketFactory tls = new AbortableTlsSockets(HttpsURLConnection.getDefaultSSLSocketFactory());
    S3ClientBuilder builder =
        S3Client.builder()
            .httpClient(UrlConnectionHttpClient.create(uri -> open(uri, tls)))
            .forcePathStyle(bucket.pathStyle())
            // Many servers reject the checksums that the SDK would add; all take Content-MD5.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .overrideConfiguration(
                all ->
                    all.addExecutionInterceptor(new NoExpectHeader())
                        .retryStrategy(
                            AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                .maxAttempts(ATTEMPTS)
                                .build()));
    bucket.endpoint().ifPresent(builder::endpointOverride);
    // Other servers take Amazon's first region, and their users have no cloud to ask.
    bucket
        .region()
        .or(SdkSystemSetting.AWS_REGION::getStringValue)
        .or(() -> bucket.endpoint().map(any -> Region.US_EAST_1.id()))
        .ifPresent(region -> builder.region(Region.of(region)));
    return builder.build();
  }

  private HttpURLConnection open(URI uri, SSLSocketFactory tls) {
    endCall(false); // an attempt that has failed
    try {
      HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
      connection.setConnectTimeout((int) silence.toMillis());
      connection.setReadTimeout((int) silence.toMillis());
      if (connection instanceof HttpsURLConnection secure) {
        secure.setSSLSocketFactory(tls);
      }
      current.set(connection);
      return connection;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The connection of the calling thread's request; empty before it has one. */
  Optional<HttpURLConnection> current() {
    return Optional.ofNullable(current.get());
  }

  /** Ends the calling thread's request. Only one that is done leaves its connection to others. */
  void endCall(boolean isDone) {
    HttpURLConnection connection = current.get();
    current.remove();
    if (connection != null && !isDone) {
      connection.disconnect();
    }
  }
}
