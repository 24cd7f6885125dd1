package milena.tiering.store;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.cert.CertPathBuilderException;
import java.util.Objects;
import javax.net.ssl.SSLHandshakeException;
import milena.common.config.TierStore;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Turns the SDK's exceptions into error messages. Only the server's error code is shown, since the
 * rest of its response may repeat a key or a token.
 */
final class S3Failures {
  private S3Failures() {}

  /**
   * A {@link StoreException}, unless the caller's own content has failed.
   *
   * @param key null for a list
   */
  static IOException of(RuntimeException failure, String key, TierStore.Bucket bucket) {
    String server = bucket.endpoint().map(URI::toString).orElse("Amazon S3");
    Throwable root = failure;
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof ContentStream.Failure own) {
        return own.getCause();
      } else if (each instanceof S3Exception response) {
        return rejection(response, key, server);
      } else if (each instanceof UnknownHostException) {
        return new StoreException("the host " + each.getMessage() + " is unknown", failure);
      } else if (each instanceof ConnectException) {
        return new StoreException(server + " accepts no connections", failure);
      } else if (each instanceof SocketTimeoutException) {
        return new StoreException(server + " doesn't respond", failure);
      } else if (each instanceof SSLHandshakeException tls) {
        return new StoreException("TLS with %s fails (%s)".formatted(server, why(tls)), failure);
      }
      root = each;
    }
    String words = Objects.toString(root.getMessage(), root.getClass().getSimpleName());
    String said = String.valueOf(failure.getMessage());
    return new StoreException(
        said.contains("Unable to load credentials")
            ? "there are no credentials (set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give"
                + " the machine a role)"
            : said.contains("Unable to load region")
                ? "its region is unknown (set milena.tier.s3.region)"
                : "a request to %s has failed (%s)".formatted(server, words),
        failure);
  }

  /** Whether the connection broke, without a response or a more specific cause. */
  static boolean isCutOff(RuntimeException failure) {
    Throwable root = failure;
    while (root.getCause() != null && !(root instanceof ContentStream.Failure)) {
      root = root.getCause();
    }
    return root.getClass() == IOException.class || root.getClass() == SocketException.class;
  }

  /** Explains an unknown issuer, for which the JDK's message has only class names. */
  private static String why(SSLHandshakeException failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof CertPathBuilderException) {
        return "Java doesn't trust the issuer of its certificate: name a trust store that has it"
            + " with -Djavax.net.ssl.trustStore in MILENA_OPTS";
      }
    }
    return failure.getMessage();
  }

  private static StoreException rejection(S3Exception response, String key, String server) {
    String named =
        response.awsErrorDetails() == null ? null : response.awsErrorDetails().errorCode();
    String code = named != null && named.matches("[\\w.]{1,60}") ? named : "";
    if (key != null && code.equals("NoSuchKey")) {
      return new StoreException.Missing(key);
    }
    if (key != null && response.statusCode() == 416) {
      return StoreException.tooShort(key);
    }
    String status = (response.statusCode() + " " + code).strip();
    return new StoreException(
        "%s answers %s%s".formatted(server, status, advice(response.statusCode(), code)));
  }

  private static String advice(int status, String code) {
    if (code.startsWith("KMS.")) {
      return " (check the state and the policy of the bucket's KMS key)";
    }
    return switch (code) {
      case "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken" ->
          " (check the credentials)";
      case "InvalidObjectState" ->
          " (the object is archived: restore it in the object store, and turn off the bucket's"
              + " lifecycle rules and Intelligent-Tiering tiers that archive objects)";
      case "RequestTimeTooSkewed" -> " (set this machine's clock)";
      case "AuthorizationHeaderMalformed", "PermanentRedirect" -> " (check milena.tier.s3.region)";
      case "BadDigest" -> " (the upload was corrupted in transit: check proxies and the network)";
      case "InvalidRequest" -> " (check what the bucket's policy and settings require of requests)";
      // A list has reached the server as the GET of an object.
      case "NoSuchKey" -> " (take the bucket's name out of milena.tier.s3.endpoint)";
      default ->
          switch (status) {
            case 400 -> code.isEmpty() ? " (check the region, and whether it needs https)" : "";
            case 401, 403 ->
                " (check the credentials, and that they may list, get, put and delete; a KMS"
                    + " key also needs kms:GenerateDataKey and kms:Decrypt)";
            case 301, 307 -> " (check milena.tier.s3.region)";
            case 404 -> " (create the bucket, or check its name)";
            case 429, 503 -> " (it is overloaded or unavailable)";
            case 507 -> " (it is full)";
            default -> "";
          };
    };
  }
}
