package milena.bench;

import java.util.concurrent.TimeUnit;
import milena.metrics.ReplicaCount;
import milena.metrics.ReplicaCounter;
import milena.metrics.RequestMeter;
import milena.metrics.RequestMeters;
import org.apache.kafka.common.protocol.ApiKeys;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Threads;
import org.openjdk.jmh.annotations.Warmup;

/**
 * This benchmark records the metrics of one Produce request. The request itself takes some 40 µs of
 * a processor.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Threads(2)
@Fork(1)
public class CountingBench {
  private final RequestMeter requests = new RequestMeters().of(ApiKeys.PRODUCE);
  private final ReplicaCounter topic = new ReplicaCounter();

  @Benchmark
  public void count() {
    long started = System.nanoTime();
    long returned = System.nanoTime();
    long written = System.nanoTime();
    long responded = System.nanoTime();
    long taken = System.nanoTime();
    long sent = System.nanoTime();
    topic.one(ReplicaCount.PRODUCED);
    topic.add(ReplicaCount.MESSAGES_IN, 1);
    topic.add(ReplicaCount.BYTES_IN, 170);
    requests.request((short) 12, 250);
    requests.throttled(0);
    requests.error((short) 0);
    requests.times(started, returned, written, responded, taken, sent);
  }
}
