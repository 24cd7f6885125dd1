package milena.kafka.api.share.state;

import java.util.List;
import milena.kafka.api.ApiSpec;
import milena.kafka.api.wiring.Api;
import org.apache.kafka.common.acl.AclOperation;

/** Wires the share coordinator's APIs. Only brokers use them. */
public final class ShareStateWiring {
  private ShareStateWiring() {}

  public static List<Api<?>> apis(ShareStateClient states) {
    return ShareStateMessages.APIS.values().stream()
        .<Api<?>>map(
            each ->
                Api.onCluster(
                    ApiSpec.of(each),
                    new ShareStateHandler(each, states),
                    AclOperation.CLUSTER_ACTION))
        .toList();
  }
}
