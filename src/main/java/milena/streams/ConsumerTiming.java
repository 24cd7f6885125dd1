package milena.streams;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;

/** Lists the durations in {@link ConsumerSettings}, with their HOCON names and defaults. */
enum ConsumerTiming {
  STOP("stop-timeout", 30),
  CLOSE("close-timeout", 20),
  COMMIT("commit-timeout", 15),
  COMMIT_WARNING("commit-time-warning", 1),
  COMMIT_REFRESH("commit-refresh-interval", 0),
  METADATA("metadata-request-timeout", 5),
  HANDLER_WARNING("partition-handler-warning", 5);

  private final String path;
  private final int defaultSeconds;

  ConsumerTiming(String path, int defaultSeconds) {
    this.path = path;
    this.defaultSeconds = defaultSeconds;
  }

  /** Reads all durations from a consumer's section. */
  static Map<ConsumerTiming, Duration> read(Config section) {
    Map<ConsumerTiming, Duration> all = new EnumMap<>(ConsumerTiming.class);
    for (ConsumerTiming each : values()) {
      boolean isSet =
          section.hasPath(each.path)
              && !(each == COMMIT_REFRESH && section.getString(each.path).equals("infinite"));
      all.put(
          each, isSet ? section.getDuration(each.path) : Duration.ofSeconds(each.defaultSeconds));
    }
    return all;
  }
}
