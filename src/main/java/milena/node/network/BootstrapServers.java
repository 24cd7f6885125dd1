package milena.node.network;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import milena.common.config.QuorumConfig.Address;
import milena.common.config.QuorumConfig.Voter;

/**
 * The controllers behind {@code controller.quorum.bootstrap.servers}. The setting has no ids, and
 * may call a controller by another name than the one that its remoting accepts, so this node asks
 * them. Thread-safe.
 */
final class BootstrapServers {
  /** Between two questions at one address. */
  private static final Executor PAUSE =
      CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS, Runnable::run);

  private final List<Address> addresses;
  private final Function<Address, CompletionStage<String>> identify;

  /** Who has answered last at each address. */
  private final Map<Address, Voter> found = new ConcurrentHashMap<>();

  private final Set<Address> asking = ConcurrentHashMap.newKeySet();

  /**
   * @param identify as {@link NodePort#identify}
   */
  BootstrapServers(List<Address> addresses, Function<Address, CompletionStage<String>> identify) {
    this.addresses = addresses;
    this.identify = identify;
    ask();
  }

  /** The addresses for remoting, as far as they are known. It asks again for the next call. */
  List<Address> addresses() {
    ask();
    return addresses.stream()
        .map(each -> found.containsKey(each) ? found.get(each).address() : each)
        .toList();
  }

  /** The address of a controller. If it is unknown, it asks again for the next call. */
  Optional<Address> address(int nodeId) {
    Optional<Address> known =
        found.values().stream().filter(each -> each.id() == nodeId).map(Voter::address).findFirst();
    if (known.isEmpty()) {
      ask();
    }
    return known;
  }

  private void ask() {
    for (Address address : addresses) {
      if (asking.add(address)) {
        identify
            .apply(address)
            .thenAccept(name -> Voter.parse(name).ifPresent(voter -> found.put(address, voter)))
            .whenComplete((done, failure) -> PAUSE.execute(() -> asking.remove(address)));
      }
    }
  }
}
