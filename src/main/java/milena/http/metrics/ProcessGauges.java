package milena.http.metrics;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.lang.management.RuntimeMXBean;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import milena.metrics.Family;
import milena.metrics.Family.Kind;
import milena.metrics.Metrics;
import milena.metrics.Samples;

/**
 * Exposes JVM and process metrics under the names of Micrometer and of Prometheus' Java client,
 * which most dashboards use. JMX has its own MBeans for them.
 *
 * <p>Micrometer's JVM binders could replace only a part of this class, since they don't use the
 * Prometheus client's names, such as {@code process_open_fds}. They would also need an adapter to
 * {@link Samples}, and would add a dependency to applications that embed Milena, which often have
 * their own version of it.
 */
final class ProcessGauges implements Metrics.Source {
  private static final Family MEMORY_USED =
      gauge("jvm_memory_used_bytes", "Memory in use.", "area", "id");
  private static final Family MEMORY_COMMITTED =
      gauge("jvm_memory_committed_bytes", "Memory that the JVM has committed.", "area", "id");
  private static final Family MEMORY_MAX =
      gauge(
          "jvm_memory_max_bytes",
          "Maximum size of the memory pool; -1 for no limit.",
          "area",
          "id");
  private static final Family BUFFERS =
      gauge("jvm_buffer_count_buffers", "Number of off-heap buffers.", "id");
  private static final Family BUFFERS_USED =
      gauge("jvm_buffer_memory_used_bytes", "Memory used by off-heap buffers.", "id");
  private static final Family COLLECTIONS =
      counter("jvm_gc_collection_seconds_count", "Garbage collections.", "gc");
  private static final Family COLLECTION_TIME =
      counter("jvm_gc_collection_seconds_sum", "Total time of garbage collections.", "gc");
  private static final Family THREADS = gauge("jvm_threads_live_threads", "Threads.");
  private static final Family THREADS_CURRENT = gauge("jvm_threads_current", "Threads.");
  private static final Family THREADS_PEAK =
      gauge("jvm_threads_peak_threads", "Peak number of live threads.");
  private static final Family THREADS_DEADLOCKED =
      gauge("jvm_threads_deadlocked", "Deadlocked threads.");
  private static final Family CLASSES = gauge("jvm_classes_loaded_classes", "Loaded classes.");
  private static final Family CPUS = gauge("system_cpu_count", "CPUs available to this process.");
  private static final Family SYSTEM_CPU =
      gauge("system_cpu_usage", "CPU usage of the machine, 0 to 1.");
  private static final Family PROCESS_CPU =
      gauge("process_cpu_usage", "CPU usage of this process, 0 to 1.");
  private static final Family CPU_TIME =
      counter("process_cpu_seconds_total", "CPU time of this process.");
  private static final Family FILES = gauge("process_files_open_files", "Open file descriptors.");
  private static final Family FILES_OPEN = gauge("process_open_fds", "Open file descriptors.");
  private static final Family FILES_MAX =
      gauge("process_files_max_files", "Maximum number of open file descriptors.");
  private static final Family FDS_MAX =
      gauge("process_max_fds", "Maximum number of open file descriptors.");
  private static final Family RESIDENT =
      gauge("process_resident_memory_bytes", "Resident memory (RSS) of this process.");
  private static final Family LOAD =
      gauge("system_load_average_1m", "Load average of the machine over one minute.");
  private static final Family THREADS_DAEMON =
      gauge("jvm_threads_daemon_threads", "Live daemon threads.");
  private static final Family UPTIME = gauge("process_uptime_seconds", "Uptime of this process.");
  private static final Family STARTED =
      gauge("process_start_time_seconds", "When this process started, in Unix time.");

  private static Family gauge(String name, String help, String... labels) {
    return Family.own(Kind.GAUGE, name, help, labels);
  }

  private static Family counter(String name, String help, String... labels) {
    return Family.own(Kind.COUNTER, name, help, labels);
  }

  @Override
  public void read(Samples samples) {
    readMemory(samples);
    for (GarbageCollectorMXBean gc : ManagementFactory.getGarbageCollectorMXBeans()) {
      samples.add(COLLECTIONS, gc.getCollectionCount(), gc.getName());
      samples.add(COLLECTION_TIME, gc.getCollectionTime() / 1e3, gc.getName());
    }
    GcPauses.OF_THIS_JVM.read(samples);
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    samples.add(THREADS, threads.getThreadCount());
    samples.add(THREADS_CURRENT, threads.getThreadCount());
    samples.add(THREADS_PEAK, threads.getPeakThreadCount());
    samples.add(THREADS_DAEMON, threads.getDaemonThreadCount());
    long[] deadlocked = threads.findDeadlockedThreads();
    samples.add(THREADS_DEADLOCKED, deadlocked == null ? 0 : deadlocked.length);
    samples.add(CLASSES, ManagementFactory.getClassLoadingMXBean().getLoadedClassCount());
    RuntimeMXBean runtime = ManagementFactory.getRuntimeMXBean();
    samples.add(UPTIME, runtime.getUptime() / 1e3);
    samples.add(STARTED, runtime.getStartTime() / 1e3);
    readSystem(samples);
    readResidentMemory(samples);
  }

  private static void readMemory(Samples samples) {
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      String area = pool.getType() == MemoryType.HEAP ? "heap" : "nonheap";
      MemoryUsage usage = pool.getUsage();
      samples.add(MEMORY_USED, usage.getUsed(), area, pool.getName());
      samples.add(MEMORY_COMMITTED, usage.getCommitted(), area, pool.getName());
      samples.add(MEMORY_MAX, usage.getMax(), area, pool.getName());
    }
    for (var pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
      samples.add(BUFFERS, pool.getCount(), pool.getName());
      samples.add(BUFFERS_USED, pool.getMemoryUsed(), pool.getName());
    }
  }

  private static void readSystem(Samples samples) {
    var system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    samples.add(CPUS, system.getAvailableProcessors());
    samples.add(SYSTEM_CPU, system.getCpuLoad());
    samples.add(PROCESS_CPU, system.getProcessCpuLoad());
    samples.add(CPU_TIME, system.getProcessCpuTime() / 1e9);
    samples.add(LOAD, system.getSystemLoadAverage());
    if (system instanceof UnixOperatingSystemMXBean unix) {
      samples.add(FILES, unix.getOpenFileDescriptorCount());
      samples.add(FILES_OPEN, unix.getOpenFileDescriptorCount());
      samples.add(FILES_MAX, unix.getMaxFileDescriptorCount());
      samples.add(FDS_MAX, unix.getMaxFileDescriptorCount());
    }
  }

  private static void readResidentMemory(Samples samples) {
    try {
      for (String line : Files.readAllLines(Path.of("/proc/self/status"))) {
        if (line.startsWith("VmRSS:")) {
          samples.add(RESIDENT, Long.parseLong(line.replaceAll("\\D", "")) * 1024);
        }
      }
    } catch (IOException e) {
      // Only Linux tells.
    }
  }
}
