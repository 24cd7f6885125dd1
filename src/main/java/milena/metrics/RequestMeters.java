package milena.metrics;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Holds the {@link RequestMeter} of each API. */
public final class RequestMeters implements Metrics.Source {
  private static final String GROUP = "kafka.network";
  private static final String TYPE = "RequestMetrics";
  private static final String LABEL = "request";
  private static final double MICROS_PER_MS = 1000;

  private static final Family REQUESTS =
      Family.counter(GROUP, TYPE, "RequestsPerSec", "Requests served.", LABEL, "version");
  private static final Family ERRORS =
      Family.counter(GROUP, TYPE, "ErrorsPerSec", "Error codes in responses.", LABEL, "error");

  private static final Family PARKED =
      Family.gauge(
          "kafka.server",
          "DelayedOperationPurgatory",
          "PurgatorySize",
          "Average number of requests waiting for replication or records.",
          "delayedOperation");
  private static final Family QUEUED =
      Family.gauge(
          GROUP,
          "RequestChannel",
          "RequestQueueSize",
          "Average number of requests waiting for a handler.");
  private static final Family RESPONDED =
      Family.gauge(
          GROUP,
          "RequestChannel",
          "ResponseQueueSize",
          "Average number of responses waiting to be sent.");

  private static final List<Figure> FIGURES =
      List.of(
          time(
              "TotalTimeMs",
              "Request latency, from the last byte received to the last byte sent.",
              m -> m.total),
          time("RequestQueueTimeMs", "Time that a request waits for its handler.", m -> m.queued),
          time("LocalTimeMs", "Time that this broker spends processing a request.", m -> m.local),
          time(
              "RemoteTimeMs",
              "Time that a request waits for replication or records.",
              m -> m.remote),
          time("ThrottleTimeMs", "Time for which a quota throttles the client.", m -> m.throttled),
          time("ResponseQueueTimeMs", "Time that a response waits to be sent.", m -> m.responded),
          time("ResponseSendTimeMs", "Time to send a response.", m -> m.sending),
          figure("RequestBytes", "Size of requests.", 1, m -> m.bytes));

  /** Boards ask for these by name, so they are shown before their first request. */
  private static final Set<String> ALWAYS_SHOWN =
      Set.of("Produce", "FetchConsumer", "FetchFollower");

  private final RequestMeter[] byApi;
  private final RequestMeter fetchOfFollowers = new RequestMeter(ApiKeys.FETCH);
  private final List<Shown> shown = new ArrayList<>();

  public RequestMeters() {
    ApiKeys[] apis = ApiKeys.values();
    byApi = new RequestMeter[Arrays.stream(apis).mapToInt(api -> api.id).max().orElseThrow() + 1];
    for (ApiKeys api : apis) {
      byApi[api.id] = new RequestMeter(api);
      if (api != ApiKeys.FETCH) {
        shown.add(new Shown(api.name, byApi[api.id]));
      }
    }
    RequestMeter fetch = of(ApiKeys.FETCH);
    shown.add(new Shown("Fetch", fetch, fetchOfFollowers));
    shown.add(new Shown("FetchConsumer", fetch));
    shown.add(new Shown("FetchFollower", fetchOfFollowers));
  }

  /** Adds the numbers of waiting requests, which need a clock. */
  public void showWaiting(Metrics metrics, LongSupplier clockMs) {
    List<RequestMeter> all =
        shown.stream().flatMap(each -> each.meters.stream()).distinct().toList();
    List<RequestMeter> fetches = List.of(of(ApiKeys.FETCH), fetchOfFollowers);
    metrics.add(new WaitingRequests(all, m -> m.queued, clockMs, QUEUED));
    metrics.add(new WaitingRequests(all, m -> m.responded, clockMs, RESPONDED));
    metrics.add(new WaitingRequests(fetches, m -> m.remote, clockMs, PARKED, "Fetch"));
    metrics.add(
        new WaitingRequests(
            List.of(of(ApiKeys.PRODUCE)), m -> m.remote, clockMs, PARKED, "Produce"));
  }

  public RequestMeter of(ApiKeys api) {
    return byApi[api.id];
  }

  /** Returns the meter for the Fetch requests of followers. */
  public RequestMeter fetchOfFollowers() {
    return fetchOfFollowers;
  }

  @Override
  public void read(Samples samples) {
    shown.forEach(each -> each.read(samples));
  }

  private static Figure time(String name, String help, Function<RequestMeter, Distribution> of) {
    return figure(name, help, MICROS_PER_MS, of);
  }

  private static Figure figure(
      String name, String help, double unit, Function<RequestMeter, Distribution> of) {
    return new Figure(Family.summary(GROUP, TYPE, name, help, LABEL), unit, of);
  }

  /** A distribution that each API has. */
  private record Figure(Family family, double unit, Function<RequestMeter, Distribution> values) {
    Part of(RequestMeter[] meters) {
      Distribution[] each = new Distribution[meters.length];
      Arrays.setAll(each, i -> values.apply(meters[i]));
      return new Part(family, new RecentQuantiles(unit, each));
    }
  }

  /** One value of the label {@code request}; Fetch has two meters. */
  private static final class Shown {
    private final String request;
    private final List<RequestMeter> meters;
    private final List<Part> parts;

    Shown(String request, RequestMeter... meters) {
      this.request = request;
      this.meters = List.of(meters);
      this.parts = FIGURES.stream().map(figure -> figure.of(meters)).toList();
    }

    void read(Samples samples) {
      boolean isUsed = ALWAYS_SHOWN.contains(request);
      for (int version = 0; version < meters.get(0).versions(); version++) {
        int requested = version;
        long requests = sum(meter -> meter.requests(requested));
        if (requests > 0) {
          isUsed = true;
          samples.add(REQUESTS, requests, request, Integer.toString(version));
        }
      }
      if (isUsed) {
        for (Errors error : Errors.values()) {
          long errors = sum(meter -> meter.errors(error));
          if (errors > 0) {
            samples.add(ERRORS, errors, request, error.name());
          }
        }
        parts.forEach(part -> samples.add(part.family(), part.values(), request));
      }
    }

    private long sum(Function<RequestMeter, Long> count) {
      return meters.stream().mapToLong(count::apply).sum();
    }
  }

  private record Part(Family family, RecentQuantiles values) {}
}
