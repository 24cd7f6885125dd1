package milena.bench.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * This program measures the broker's cost per record as one parameter grows.
 *
 * <pre>CostSweep SYSTEM SERVERS PIDS KIND WARM-SECONDS SECONDS VALUE...</pre>
 *
 * <p>KIND is {@code partitions} (batches of 100 records as fast as they go), {@code batch} (the
 * same to 6 partitions, with so many records in a batch), {@code connections} (4,000 batches of 10
 * records a second over them all) or {@code groups} (500 commits and 500 heartbeats a second over
 * them all). Only the first two work with several servers. Prints a row of JSON for each value.
 * {@code batch} needs the variable {@code DATA}: the folder of the log directories.
 */
public final class CostSweep {
  private static final int BYTES = 100;
  private static final int FEW = 6;
  private static final int PEERS = 8;
  private static final int UNDER_WAY = 5;
  private static final int BATCHES_A_SECOND = 4000;
  private static final int CALLS_A_SECOND = 1000;
  private static final long BURST_BYTES = 512 << 20;
  private static final long BURST_NANOS = 1_000_000_000;

  private final String system;
  private final String server;
  private final BrokerProcesses broker;
  private final String kind;
  private final LatencySamples latencies = new LatencySamples();
  private final AtomicLong done = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();
  private volatile boolean sending;

  private CostSweep(String[] args) {
    system = args[0];
    server = args[1];
    broker = new BrokerProcesses(args[2]);
    kind = args[3];
  }

  public static void main(String[] args) throws Exception {
    CostSweep sweep = new CostSweep(args);
    int warm = Integer.parseInt(args[4]);
    double seconds = Double.parseDouble(args[5]);
    // A JVM broker is dear until it is warm.
    if (sweep.kind.equals("batch")) {
      for (int i = args.length - 1; i >= 6; i--) {
        sweep.point("warm" + i, Integer.parseInt(args[i]), warm / (args.length - 6.0), false);
      }
    } else { // the second value stands for the others
      sweep.point("warm", Integer.parseInt(args[Math.min(7, args.length - 1)]), warm, false);
    }
    for (int i = 6; i < args.length; i++) {
      sweep.point("p" + i, Integer.parseInt(args[i]), seconds, true);
    }
    System.exit(0);
  }

  private void point(String name, int value, double seconds, boolean measured) throws Exception {
    done.set(0);
    failures.set(0);
    int connections = kind.equals("partitions") || kind.equals("batch") ? PEERS : value;
    try (WireConnections wire = new WireConnections(server)) {
      List<WireConnections.Peer> peers = new ArrayList<>();
      for (int i = 0; i < connections * wire.brokers(); i++) {
        peers.add(wire.connect(i % wire.brokers()));
      }
      wire.start();
      Figures figures =
          kind.equals("batch")
              ? bursts(wire, peers, name, value, seconds, measured)
              : stretch(wire, run(wire, peers, name, value), seconds);
      if (measured) {
        System.out.printf(
            "{\"system\":\"%s\",\"row\":\"sweep %s\",\"x\":%d,\"%s_per_s\":%.0f,"
                + "\"cpu_us_per_%s\":%.4g%s,\"failures\":%d}%n",
            system,
            kind,
            value,
            figures.unit + "s",
            figures.units / figures.seconds,
            figures.unit,
            figures.cpuSeconds * 1e6 / figures.units,
            latencies.fields(""),
            failures.get());
      }
    }
  }

  private record Figures(String unit, long units, double seconds, double cpuSeconds) {}

  private Run run(WireConnections wire, List<WireConnections.Peer> peers, String name, int value)
      throws Exception {
    return switch (kind) {
      case "partitions" -> flood(wire, peers, new TargetPartitions(server, name, value), 100);
      case "connections" -> steady(wire, peers, new TargetPartitions(server, name, FEW));
      case "groups" -> groups(wire, peers, name);
      default -> throw new IllegalArgumentException(kind);
    };
  }

  /** Measures a load without a break, after its first second. */
  private Figures stretch(WireConnections wire, Run run, double seconds) throws Exception {
    sending = true;
    Thread sender = new Thread(run::send, "sender");
    sender.start();
    Thread.sleep(1000);
    wire.check();
    latencies.begin();
    long before = done.get();
    double cpuBefore = broker.cpu();
    long begun = System.nanoTime();
    Thread.sleep((long) (seconds * 1000));
    long count = done.get() - before;
    double took = (System.nanoTime() - begun) / 1e9;
    double cpu = broker.cpu() - cpuBefore;
    latencies.end();
    sending = false;
    join(wire, sender);
    return new Figures(run.unit, count * run.each, took, cpu);
  }

  /**
   * Measures bursts, each to a new topic that is deleted afterwards. The next burst writes to the
   * pages that this frees, so neither the disk nor the host of a virtual machine sets the pace.
   *
   * @param measured whether a burst that isn't counted prepares the pages
   */
  private Figures bursts(
      WireConnections wire,
      List<WireConnections.Peer> peers,
      String name,
      int records,
      double seconds,
      boolean measured)
      throws Exception {
    if (measured) {
      burst(wire, peers, name + "first", records);
    }
    latencies.begin();
    List<Figures> bursts = new ArrayList<>();
    long until = System.nanoTime() + (long) (seconds * 1e9);
    while (System.nanoTime() < until) {
      bursts.add(burst(wire, peers, name + "burst" + bursts.size(), records));
    }
    latencies.end();
    return new Figures(
        "record",
        bursts.stream().mapToLong(Figures::units).sum(),
        bursts.stream().mapToDouble(Figures::seconds).sum(),
        bursts.stream().mapToDouble(Figures::cpuSeconds).sum());
  }

  private Figures burst(
      WireConnections wire, List<WireConnections.Peer> peers, String name, int records)
      throws Exception {
    TargetPartitions field = new TargetPartitions(server, name, FEW);
    Run run = flood(wire, peers, field, records);
    long requestsMax = BURST_BYTES / wire.brokers() / records / BYTES;
    done.set(0);
    double cpuBefore = broker.cpu();
    long begun = System.nanoTime();
    sending = true;
    Thread sender = new Thread(run::send, "sender");
    sender.start();
    while (done.get() < requestsMax && System.nanoTime() - begun < BURST_NANOS) {
      Thread.sleep(10);
    }
    sending = false;
    join(wire, sender);
    double took = (System.nanoTime() - begun) / 1e9;
    Figures figures = new Figures(run.unit, done.get() * records, took, broker.cpu() - cpuBefore);
    field.delete(server);
    awaitErasure(field.topic(0));
    return figures;
  }

  private static void join(WireConnections wire, Thread sender) throws InterruptedException {
    do {
      sender.join(100);
      wire.check();
    } while (sender.isAlive());
  }

  /** Waits until no log directory has a folder of the topic. */
  private static void awaitErasure(String topic) throws Exception {
    try (var directories = Files.list(Path.of(System.getenv("DATA")))) {
      for (Path directory : directories.toList()) {
        while (directory.toFile().list((parent, name) -> name.startsWith(topic)).length > 0) {
          Thread.sleep(10);
        }
      }
    }
  }

  /** A load; each of its requests is for so many units. */
  private abstract static class Run {
    final String unit;
    final int each;

    Run(String unit, int each) {
      this.unit = unit;
      this.each = each;
    }

    /** Returns when nothing is to be sent any more. */
    abstract void send();
  }

  private LongConsumer counted() {
    return nanos -> {
      if (nanos < 0) {
        failures.incrementAndGet();
      } else {
        done.incrementAndGet();
        latencies.add(nanos);
      }
    };
  }

  /** The same number of requests under way at any time, each connection going round its share. */
  private Run flood(
      WireConnections wire, List<WireConnections.Peer> peers, TargetPartitions field, int records)
      throws Exception {
    TargetPartitions.Writer writer = field.writer(records, BYTES);
    int brokers = wire.brokers();
    int[] leaders = field.spread(server, brokers);
    writer.fill(wire, partition -> peers.get(partition % PEERS * brokers + leaders[partition]));
    LongConsumer counted = counted();
    Semaphore ended = new Semaphore(0);
    return new Run("record", records) {
      @Override
      void send() {
        for (int number = 0; number < UNDER_WAY * PEERS; number++) {
          next(number);
        }
        ended.acquireUninterruptibly(UNDER_WAY * PEERS);
      }

      private void next(int number) {
        int partition = number % field.partitions();
        try {
          writer.send(
              peers.get(number % PEERS * brokers + leaders[partition]),
              partition,
              nanos -> {
                counted.accept(nanos);
                if (sending) {
                  next(number + UNDER_WAY * PEERS);
                } else {
                  ended.release();
                }
              });
        } catch (IOException e) {
          throw new IllegalStateException(e);
        }
      }
    };
  }

  /** The same number of requests a second, the connections in turn. */
  private Run steady(WireConnections wire, List<WireConnections.Peer> peers, TargetPartitions field)
      throws Exception {
    TargetPartitions.Writer writer = field.writer(10, BYTES);
    writer.fill(wire, peers);
    LongConsumer counted = counted();
    return new Paced("record", 10, BATCHES_A_SECOND) {
      @Override
      void call(long number) throws IOException {
        int peer = (int) (number % peers.size());
        writer.send(peers.get(peer), (int) (number % FEW), counted);
      }
    };
  }

  /** Groups of one member each, which has a connection of its own. */
  private Run groups(WireConnections wire, List<WireConnections.Peer> peers, String name)
      throws Exception {
    TargetPartitions field = new TargetPartitions(server, name, 1);
    field.writer(1, BYTES).fill(wire, peers);
    List<WireGroupMember> members = WireGroupMember.join(wire, peers, name, field.topic(0));
    return new Paced("request", 1, CALLS_A_SECOND) {
      @Override
      void call(long number) throws IOException {
        WireGroupMember member = members.get((int) (number / 2 % members.size()));
        WireGroupMember.Outcome outcome =
            (error, nanos) -> {
              (error == 0 ? done : failures).incrementAndGet();
              if (number % 2 == 0) {
                latencies.add(nanos);
              }
            };
        if (number % 2 == 0) {
          member.commit(number, outcome);
        } else {
          member.heartbeat(outcome);
        }
      }
    };
  }

  /** Requests at a fixed rate. */
  private abstract class Paced extends Run {
    private final int rate;

    Paced(String unit, int each, int rate) {
      super(unit, each);
      this.rate = rate;
    }

    abstract void call(long number) throws IOException;

    @Override
    void send() {
      try {
        FixedRate pace = new FixedRate(rate);
        for (long i = 0; sending; i++) {
          pace.await(i);
          call(i);
        }
      } catch (IOException e) {
        throw new IllegalStateException(e);
      }
    }
  }
}
