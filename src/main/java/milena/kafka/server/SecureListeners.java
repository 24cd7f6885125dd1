package milena.kafka.server;

import java.time.Duration;
import java.util.Date;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import milena.common.config.ListenerSecurity;
import milena.common.config.SettingsException;
import milena.kafka.authentication.SecureListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the listeners with TLS or SASL. Takes new settings and changed certificate files for new
 * connections, and warns of certificates that expire soon. Thread-safe; reads files.
 */
final class SecureListeners {
  static final long CHECK_S = 60;
  private static final Duration NOTICE = Duration.ofDays(30);
  private static final Duration REMINDER = Duration.ofDays(1);
  private static final Logger LOG = LoggerFactory.getLogger(KafkaServer.class);

  private final Map<String, SecureListener> byName = new ConcurrentHashMap<>();

  /** The last warning for each listener, so that it isn't repeated every minute. */
  private final Map<String, String> warnings = new ConcurrentHashMap<>();

  private long remindedMs;

  void add(String name, SecureListener listener) {
    byName.put(name, listener);
  }

  void remove(String name) {
    SecureListener removed = byName.remove(name);
    if (removed != null) {
      removed.close();
    }
    warnings.remove(name);
  }

  void close() {
    byName.keySet().forEach(this::remove);
  }

  /** The listener of this name; null if it is open to all. */
  SecureListener find(String name) {
    return byName.get(name);
  }

  /** Applies changed settings of a listener. */
  void reload(ListenerSecurity settings) {
    SecureListener listener = byName.get(settings.listener());
    if (listener != null && listener.protocol() == settings.protocol()) {
      report(settings.listener(), () -> listener.reload(settings));
    }
  }

  /** Applies changed files. */
  synchronized void check() {
    byName.forEach((name, listener) -> report(name, listener::reload));
    long nowMs = System.currentTimeMillis();
    if (nowMs - remindedMs >= REMINDER.toMillis()) {
      remindedMs = nowMs;
      expiries().forEach((name, expiry) -> warnOfExpiry(name, expiry.getTime(), nowMs));
    }
  }

  private void report(String name, BooleanSupplier reload) {
    try {
      if (reload.getAsBoolean()) {
        LOG.info("Listener {} uses its new security settings for new connections.", name);
      }
      warnings.remove(name);
    } catch (SettingsException e) {
      if (!e.getMessage().equals(warnings.put(name, e.getMessage()))) {
        LOG.warn("{}. It keeps the old settings.", e.getMessage());
      }
    }
  }

  /** When the certificate of each listener with TLS expires. */
  Map<String, Date> expiries() {
    Map<String, Date> expiries = new TreeMap<>();
    byName.forEach(
        (name, listener) -> {
          if (listener.tls() != null) {
            listener.tls().expiry().ifPresent(expiry -> expiries.put(name, expiry));
          }
        });
    return expiries;
  }

  private static void warnOfExpiry(String name, long expiryMs, long nowMs) {
    if (expiryMs - nowMs < NOTICE.toMillis()) {
      LOG.warn(
          "The certificate of listener {} {}; renew it.",
          name,
          expiryMs < nowMs
              ? "has expired: clients can't connect"
              : "expires in " + TimeUnit.MILLISECONDS.toDays(expiryMs - nowMs) + " days");
    }
  }
}
