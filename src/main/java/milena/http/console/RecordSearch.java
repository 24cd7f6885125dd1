package milena.http.console;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.common.TopicIdPartition;
import milena.lag.ClusterOffsets;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import milena.record.tools.RecordFilter;
import milena.record.tools.UnusableInput;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Reads records for the console: newest first, or from an offset or a timestamp. A search reads for
 * less than a second, returns its matches with a cursor, and keeps no state. The page continues
 * with further requests.
 */
final class RecordSearch {
  static final int RECORDS_MAX = 100;
  private static final int PARTITIONS_MAX = 100;
  private static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(700);

  /** One batch can decode into gigabytes, so a request treats records as bytes after this time. */
  private static final long DECODING_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  /** 50 MB/s, so that a search takes no disk from others. */
  private static final long NANOS_PER_MB = TimeUnit.MILLISECONDS.toNanos(20);

  /** Searches at the same time: each may hold hundreds of large records. */
  private final Semaphore turns = new Semaphore(2, true);

  private final LongSupplier nanos;

  RecordSearch(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /**
   * @param next where to go on; null at the end
   * @param scanned records read for this response
   * @param upTo the time up to which all partitions are searched; null if unknown
   * @param undecoded see {@link RecordFilter#undecoded}; as with {@code scanned}, a record that is
   *     read again counts again
   */
  record Found(
      List<ShownRecord> records,
      String next,
      long scanned,
      long bytes,
      Long upTo,
      long undecoded) {}

  Found search(ClusterAccess cluster, String name, Query query) {
    TopicImage topic = TopicList.find(cluster, name);
    if (!cluster.may(AclOperation.READ, ResourceType.TOPIC, name)) {
      throw new HttpFailure(
          403, "No ACL lets you read the records of " + name + ". Ask for the operation READ.");
    }
    turns.acquireUninterruptibly();
    try {
      return search(cluster, topic, query);
    } finally {
      turns.release();
    }
  }

  private Found search(ClusterAccess cluster, TopicImage topic, Query query) {
    int limit = (int) query.number("limit", 50, 1, RECORDS_MAX);
    String from = query.text("from", "newest");
    RecordFilter filter = filter(query);
    var matcher = matcher(cluster, topic.name(), filter, limits(query, limit));
    List<PartitionScan> scans = scans(cluster, topic, query, from, matcher, limit);
    boolean backwards = from.equals("newest");
    Comparator<PartitionScan> nearest = Comparator.comparingLong(PartitionScan::frontier);
    long began = nanos.getAsLong();
    List<ShownRecord> records = new ArrayList<>();
    boolean isLate = false;
    while (records.size() < limit) {
      PartitionScan unread =
          scans.stream()
              .filter(scan -> scan.found().isEmpty() && !scan.isAtEnd())
              .min(backwards ? nearest.reversed() : nearest)
              .orElse(null);
      PartitionScan head = first(scans, backwards);
      isLate |= nanos.getAsLong() - began > NANOS_MAX;
      if (!isLate && unread != null && (head == null || isNearer(unread, head, backwards))) {
        unread.step();
        pause(scans, began);
      } else if (head != null) {
        // When it is late, records that are still unread may belong before this one.
        records.add(head.found().pollFirst());
      } else {
        break;
      }
    }
    return respond(scans, records, backwards, filter.undecoded());
  }

  private PartitionScan.Matcher matcher(
      ClusterAccess cluster, String topic, RecordFilter filter, ShownBytes.Limits limits) {
    TopicSchemas schemas = cluster.schemas();
    long began = nanos.getAsLong();
    return (partition, record, transaction) -> {
      boolean mayDecode = nanos.getAsLong() - began < DECODING_NANOS_MAX;
      DecodedRecord shown =
          mayDecode ? DecodedRecord.of(topic, record, schemas) : DecodedRecord.asStored(record);
      return Optional.of(shown)
          .filter(filter::accepts)
          .map(found -> ShownRecord.of(partition, found, transaction, limits));
    };
  }

  private static RecordFilter filter(Query query) {
    try {
      List<String> fields = Stream.ofNullable(query.text("where", null)).toList();
      return new RecordFilter(query.text("key", null), fields, query.text("text", ""));
    } catch (UnusableInput e) {
      throw HttpFailure.invalid(e.getMessage());
    }
  }

  /** An export requests each record that was cut again, on its own. */
  private static ShownBytes.Limits limits(Query query, int limit) {
    if (!query.flag("export")) {
      return ShownBytes.Limits.PAGE;
    }
    return limit == 1 && query.number("partition", -1, 0, Integer.MAX_VALUE) >= 0
        ? ShownBytes.Limits.ONE_RECORD
        : ShownBytes.Limits.EXPORT;
  }

  /** The scan whose next record comes first. */
  private static PartitionScan first(List<PartitionScan> scans, boolean backwards) {
    Comparator<PartitionScan> byTime =
        Comparator.comparingLong(scan -> scan.found().peekFirst().timestamp());
    return scans.stream()
        .filter(scan -> !scan.found().isEmpty())
        .min(backwards ? byTime.reversed() : byTime)
        .orElse(null);
  }

  /** Whether an unread record may come before the first that was found. */
  private static boolean isNearer(PartitionScan unread, PartitionScan head, boolean backwards) {
    long found = head.found().peekFirst().timestamp();
    return backwards ? unread.frontier() > found : unread.frontier() < found;
  }

  private void pause(List<PartitionScan> scans, long began) {
    long bytes = scans.stream().mapToLong(PartitionScan::bytes).sum();
    long early = bytes / 1_000_000 * NANOS_PER_MB - (nanos.getAsLong() - began);
    if (early > 0) {
      LockSupport.parkNanos(early);
    }
  }

  private static Found respond(
      List<PartitionScan> scans, List<ShownRecord> records, boolean backwards, long undecoded) {
    String next =
        scans.stream()
            .filter(scan -> scan.next() >= 0)
            // Those that had no turn are first the next time.
            .sorted(Comparator.comparing(scan -> scan.records() > 0))
            .map(scan -> scan.partition() + "." + Long.toString(scan.next(), Character.MAX_RADIX))
            .collect(Collectors.joining("-"));
    Comparator<Long> order = Comparator.naturalOrder();
    Long upTo =
        scans.stream()
            .filter(scan -> !scan.isAtEnd())
            .map(PartitionScan::frontier)
            .filter(time -> time != Long.MAX_VALUE && time != Long.MIN_VALUE)
            .max(backwards ? order : order.reversed())
            .orElse(null);
    return new Found(
        records,
        next.isEmpty() ? null : next,
        scans.stream().mapToLong(PartitionScan::records).sum(),
        scans.stream().mapToLong(PartitionScan::bytes).sum(),
        upTo,
        undecoded);
  }

  private static List<PartitionScan> scans(
      ClusterAccess cluster,
      TopicImage topic,
      Query query,
      String from,
      PartitionScan.Matcher matcher,
      int limit) {
    int count = topic.partitions().size();
    int only = (int) query.number("partition", -1, 0, count - 1L);
    if (only < 0 && count > PARTITIONS_MAX) {
      throw HttpFailure.invalid(
          "This topic has %d partitions. Choose one: at most %d are read together."
              .formatted(count, PARTITIONS_MAX));
    }
    List<TopicPartition> partitions =
        only < 0 ? TopicList.partitions(topic) : List.of(new TopicPartition(topic.name(), only));
    ClusterOffsets offsets = BrokerQueries.offsets(cluster);
    Map<TopicPartition, Long> starts = BrokerQueries.one(offsets.starts(partitions));
    Map<TopicPartition, Long> ends = BrokerQueries.one(offsets.ends(partitions));
    Map<Integer, Long> positions = positions(query.text("next", ""));
    Map<TopicPartition, Long> begin =
        !positions.isEmpty() || from.equals("newest")
            ? ends
            : begin(offsets, partitions, from, ends);
    // All partitions together hold little more than the page needs.
    int keep = Math.min(limit, 2 + 2 * limit / partitions.size());
    List<PartitionScan> scans = new ArrayList<>();
    for (TopicPartition each : unfinished(partitions, positions)) {
      PartitionImage partition = topic.partition(each.partition());
      if (!starts.containsKey(each) || !ends.containsKey(each)) {
        if (query.flag("export")) {
          throw new HttpFailure(
              503, "Nothing was exported: the leader of " + each + " doesn't respond.");
        }
        continue; // without a leader, as the topic's page says
      }
      scans.add(
          new PartitionScan(
              cluster,
              new TopicIdPartition(topic.id(), each.partition()),
              partition.leader(),
              from.equals("newest"),
              matcher,
              starts.get(each),
              ends.get(each),
              positions.getOrDefault(each.partition(), begin.get(each)),
              keep));
    }
    return scans;
  }

  /** In the order of the positions, if there are any. */
  private static List<TopicPartition> unfinished(
      List<TopicPartition> partitions, Map<Integer, Long> positions) {
    if (positions.isEmpty()) {
      return partitions;
    }
    List<Integer> order = List.copyOf(positions.keySet());
    return partitions.stream()
        .filter(each -> positions.containsKey(each.partition()))
        .sorted(Comparator.comparing(each -> order.indexOf(each.partition())))
        .toList();
  }

  /** The first offsets of a scan from old to new. */
  private static Map<TopicPartition, Long> begin(
      ClusterOffsets offsets,
      List<TopicPartition> partitions,
      String from,
      Map<TopicPartition, Long> ends) {
    String[] kind = from.split(":", 2);
    try {
      long number = Long.parseLong(kind[kind.length - 1]);
      if (kind[0].equals("offset") && number >= 0) {
        return partitions.stream().collect(Collectors.toMap(each -> each, each -> number));
      } else if (kind[0].equals("time") && number >= 0) {
        return BrokerQueries.one(offsets.since(number, ends));
      }
    } catch (NumberFormatException e) {
      // handled below
    }
    throw HttpFailure.invalid("from must be newest, offset:NUMBER or time:MILLISECONDS.");
  }

  private static Map<Integer, Long> positions(String next) {
    if (next.isEmpty()) {
      return Map.of();
    }
    try {
      return Arrays.stream(next.split("-"))
          .map(each -> each.split("\\.", 2))
          .collect(
              Collectors.toMap(
                  each -> Integer.valueOf(each[0]),
                  each -> Long.valueOf(each[1], Character.MAX_RADIX),
                  (one, other) -> other,
                  LinkedHashMap::new));
    } catch (RuntimeException e) {
      throw HttpFailure.invalid("next must be the value from the previous response.");
    }
  }
}
