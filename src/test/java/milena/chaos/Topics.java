package milena.chaos;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import milena.chaos.Finding.Kind;
import milena.chaos.process.ProcessCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Makes and deletes topics all the while and lets preferred leaders be elected; what was answered
 * must hold in the end. A change whose answer never came may have happened or not.
 */
final class Topics extends Changes {
  /** Without a limit, a growing number of topics would look like a leak. */
  private static final int TOPICS_MAX = 10;

  private enum State {
    THERE,
    GONE,
    UNKNOWN
  }

  private final Admin admin;
  private final History history;
  private final Random random;
  private final Map<String, State> states = new TreeMap<>();
  private int made;
  private int deleted;

  Topics(Admin admin, History history, Random random, Consumer<String> diary) {
    super(random, diary);
    this.admin = admin;
    this.history = history;
    this.random = random;
  }

  String told() {
    return made + " topics made, " + deleted + " deleted";
  }

  @Override
  void change() throws InterruptedException {
    switch (random.nextInt(5)) {
      case 0, 1 -> create();
      case 2, 3 -> delete();
      default -> failure(admin.electLeaders(ElectionType.PREFERRED, null).all());
    }
  }

  private void create() throws InterruptedException {
    if (Collections.frequency(states.values(), State.THERE) >= TOPICS_MAX) {
      return;
    }
    String name = "brief-" + states.size();
    states.put(name, State.UNKNOWN);
    NewTopic topic = new NewTopic(name, 1 + random.nextInt(8), (short) 3);
    Throwable failure = failure(admin.createTopics(List.of(topic)).all());
    // A request that was carried out and answered too late is made again by the client.
    if (failure == null || failure instanceof TopicExistsException) {
      states.put(name, State.THERE);
      made++;
    }
  }

  private void delete() throws InterruptedException {
    List<String> there =
        new ArrayList<>(
            states.keySet().stream().filter(t -> states.get(t) == State.THERE).toList());
    if (there.size() < 5) {
      return;
    }
    String name = there.get(random.nextInt(there.size()));
    states.put(name, State.UNKNOWN);
    Throwable failure = failure(admin.deleteTopics(List.of(name)).all());
    if (failure == null || failure instanceof UnknownTopicOrPartitionException) {
      states.put(name, State.GONE);
      deleted++;
    }
  }

  /** Compares what was answered with what a node says before long, after the {@link #end}. */
  void check() {
    if (!ProcessCluster.await(180, () -> contradictions().isEmpty())) {
      contradictions().forEach(what -> history.found(Kind.TOPIC, what));
    }
  }

  private List<String> contradictions() {
    Set<String> names;
    try {
      names = admin.listTopics().names().get();
    } catch (ExecutionException e) {
      return List.of("topics can't be listed: " + e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return List.of();
    }
    List<String> contradictions = new ArrayList<>();
    states.forEach(
        (name, state) -> {
          if (state == State.THERE && !names.contains(name)) {
            contradictions.add(name + " was made and is not there");
          } else if (state == State.GONE && names.contains(name)) {
            contradictions.add(name + " was deleted and is there");
          }
        });
    return contradictions;
  }
}
