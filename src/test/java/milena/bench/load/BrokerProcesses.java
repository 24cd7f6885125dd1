package milena.bench.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;

/**
 * This record reads the resource usage of one or more broker processes from Linux.
 *
 * @param pids with blanks between them
 */
record BrokerProcesses(String pids) {
  /** CPU seconds used so far. */
  double cpu() throws IOException {
    double seconds = 0;
    for (String pid : each()) {
      seconds += cpuSeconds(Files.readString(Path.of("/proc", pid, "stat")));
    }
    return seconds;
  }

  /** The JIT compilers' part of {@link #cpu}. */
  double compilerCpu() throws IOException {
    double seconds = 0;
    for (String pid : each()) {
      try (var threads = Files.newDirectoryStream(Path.of("/proc", pid, "task"))) {
        for (Path thread : threads) {
          try {
            String stat = Files.readString(thread.resolve("stat"));
            seconds += stat.contains(" CompilerThre") ? cpuSeconds(stat) : 0;
          } catch (IOException ended) {
            // Idle threads of pools end at any time.
          }
        }
      }
    }
    return seconds;
  }

  private static double cpuSeconds(String stat) {
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / 100.0;
  }

  /** Resident memory, in MiB. */
  long rss() throws IOException {
    return field("status", "VmRSS:") >> 10;
  }

  private String[] each() {
    return pids.trim().split("\\s+");
  }

  private long field(String file, String name) throws IOException {
    long sum = 0;
    for (String pid : each()) {
      sum += field(Path.of("/proc", pid, file), name);
    }
    return sum;
  }

  private static long field(Path file, String name) throws IOException {
    for (String line : Files.readAllLines(file)) {
      if (line.startsWith(name)) {
        return Long.parseLong(line.substring(name.length()).replace("kB", "").trim());
      }
    }
    throw new IOException(file + " has no " + name);
  }

  /**
   * Returns JSON fields with the throughput and CPU time of some work.
   *
   * @param work returns its number of records
   */
  String cost(Callable<Integer> work) throws Exception {
    BrokerProcesses client = new BrokerProcesses("self");
    double compilerBefore = compilerCpu();
    double cpuBefore = cpu();
    double clientBefore = client.cpu();
    long startNanos = System.nanoTime();
    int records = work.call();
    double cpuSeconds = cpu() - cpuBefore;
    return String.format(
        Locale.ROOT,
        "\"records_per_s\":%.0f,\"cpu_ns_per_record\":%.0f,\"client_ns_per_record\":%.0f,\"compiler_percent\":%.0f",
        records * 1e9 / (System.nanoTime() - startNanos),
        cpuSeconds * 1e9 / records,
        (client.cpu() - clientBefore) * 1e9 / records,
        (compilerCpu() - compilerBefore) * 100 / cpuSeconds);
  }
}
