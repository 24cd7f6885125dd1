package milena.http.metrics;

import com.sun.management.GarbageCollectionNotificationInfo;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import javax.management.NotificationEmitter;
import javax.management.openmbean.CompositeData;
import milena.metrics.Distribution;
import milena.metrics.Family;
import milena.metrics.Family.Kind;
import milena.metrics.Metrics;
import milena.metrics.RecentQuantiles;
import milena.metrics.Samples;

/**
 * Exposes GC pauses under Micrometer's names. {@link ProcessGauges} explains why Micrometer is not
 * used.
 */
final class GcPauses implements Metrics.Source {
  private static final Family COUNT = family(Kind.COUNTER, "count", "Number of GC pauses.");
  private static final Family SUM = family(Kind.COUNTER, "sum", "Total time of GC pauses.");
  private static final Family MAX =
      family(Kind.GAUGE, "max", "Longest GC pause of the last few minutes.");

  /** Listens from the first page on, once for all nodes of the JVM. */
  static final GcPauses OF_THIS_JVM = new GcPauses();

  private record Collector(GarbageCollectorMXBean bean, RecentQuantiles pauses) {}

  private final List<Collector> collectors = new ArrayList<>();

  private GcPauses() {
    for (GarbageCollectorMXBean bean : ManagementFactory.getGarbageCollectorMXBeans()) {
      // The cycles of ZGC and Shenandoah run beside the program.
      if (!bean.getName().endsWith("Cycles") && bean instanceof NotificationEmitter emitter) {
        Distribution pausesMs = new Distribution();
        emitter.addNotificationListener(
            (ended, unused) ->
                pausesMs.record(
                    GarbageCollectionNotificationInfo.from((CompositeData) ended.getUserData())
                        .getGcInfo()
                        .getDuration()),
            null,
            null);
        collectors.add(new Collector(bean, new RecentQuantiles(1000, pausesMs)));
      }
    }
  }

  private static Family family(Kind kind, String part, String help) {
    return Family.own(kind, "jvm_gc_pause_seconds_" + part, help, "action", "gc");
  }

  @Override
  public void read(Samples samples) {
    for (Collector each : collectors) {
      String name = each.bean().getName();
      String action = name.matches(".*(MarkSweep|Old).*") ? "end of major GC" : "end of minor GC";
      samples.add(COUNT, each.bean().getCollectionCount(), action, name);
      samples.add(SUM, each.bean().getCollectionTime() / 1e3, action, name);
      samples.add(MAX, each.pauses().read(System.currentTimeMillis()).quantile(1), action, name);
    }
  }
}
