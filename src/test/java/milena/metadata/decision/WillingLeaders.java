package milena.metadata.decision;

import java.util.ArrayList;
import java.util.List;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.Release;

/** Stands for leaders that release their epochs as soon as the controller asks. */
public final class WillingLeaders {
  private WillingLeaders() {}

  public static Proposal<Boolean> handOver(Handovers handovers, ClusterImage image) {
    handovers.check(image);
    List<MetadataEvent> events = new ArrayList<>();
    for (int leader : image.brokers().keySet()) {
      List<Release> released = handovers.wantedFrom(leader).stream().map(Release::toAny).toList();
      events.addAll(handovers.complete(image.applyAll(events), leader, released));
    }
    return new Proposal<>(events, true);
  }
}
