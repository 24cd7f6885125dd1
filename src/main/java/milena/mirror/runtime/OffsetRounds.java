package milena.mirror.runtime;

import milena.common.Problem;
import milena.metadata.ClusterImage;
import milena.metadata.mirror.MirrorSource;
import milena.mirror.core.MirrorHealth;
import milena.mirror.runtime.source.SourceClient;

/** Runs the periodic copy of one source's committed offsets, and reports when it keeps failing. */
final class OffsetRounds {
  private final String source;
  private final MirrorContext context;
  private final SourceClient client;
  private final MirrorHealth health;
  private volatile long copiedMs = System.currentTimeMillis();

  OffsetRounds(String source, MirrorContext context, SourceClient client) {
    this.source = source;
    this.context = context;
    this.client = client;
    this.health = new MirrorHealth(source, context.problems());
  }

  /**
   * @param copies false while another broker is responsible
   */
  void round(boolean copies) {
    long startMs = System.currentTimeMillis();
    ClusterImage image = context.image();
    try {
      if (copies) {
        MirrorSource.find(image, source)
            .filter(found -> !found.policy().isPaused())
            .map(found -> new MirroredGroups(context, found, client).copyAll())
            .ifPresent(health::warnAbout);
      }
      copiedMs = startMs;
    } catch (RuntimeException e) {
      if (ageMs() >= MirrorHealth.OUTAGE_MS) {
        health.add(
            Problem.Kind.MIRROR_WARNING,
            "committed offsets",
            "cannot copy all committed offsets: "
                + SourceClient.reason(e)
                + ". Groups that move now may repeat records.");
      }
    }
    health.publish();
  }

  /** The time since the last complete copy, or since this broker became responsible. */
  long ageMs() {
    return System.currentTimeMillis() - copiedMs;
  }

  void close() {
    health.close();
  }
}
