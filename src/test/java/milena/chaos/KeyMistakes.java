package milena.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The {@link Operator} gives one node or all of them a wrong key file for a while. */
final class KeyMistakes {
  private final Operator.Scene scene;

  KeyMistakes(Operator.Scene scene) {
    this.scene = scene;
  }

  void swap() throws IOException, InterruptedException {
    List<Integer> all = scene.cluster().ids();
    List<Integer> nodes = scene.random().nextInt(3) == 0 ? all : List.of(scene.any(all));
    List<String> right = Files.readAllLines(fileOf(nodes.get(0)));
    List<String> wrong = new ArrayList<>(right);
    String name = wrong.remove(scene.random().nextInt(wrong.size())).split(" ")[0];
    int kind = scene.random().nextInt(3);
    if (kind == 0) {
      wrong.add(EncryptedTopics.newKey(name, scene.random()));
    }
    for (int node : nodes) {
      // A node that is starting rightly refuses to start without its key file.
      if (kind == 1 && scene.cluster().node(node).isUp()) {
        Files.delete(fileOf(node));
        scene.log("node %d: deleted the key file", node);
      } else {
        EncryptedTopics.writeKeys(fileOf(node), wrong);
        scene.log(
            "node %d: the key file has %s %s", node, kind == 0 ? "another key as" : "no", name);
      }
    }
    // A node takes a changed file after two reads that are a second apart.
    Thread.sleep(3_000 + scene.random().nextInt(4_000));
    for (int node : nodes) {
      EncryptedTopics.writeKeys(fileOf(node), right);
    }
    scene.log("nodes %s: put the right key file back", nodes);
  }

  private Path fileOf(int node) {
    return EncryptedTopics.keyFile(scene.home(), node);
  }
}
