package milena.simulation.disk;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/** A power loss undoes the latest of the changes since the last fsync, as on ext4 and XFS. */
public final class MemoryDirectory extends MemoryNode {
  private final Map<String, MemoryNode> entries = new HashMap<>();
  private final List<Runnable> undo = new ArrayList<>();
  private int changes;

  MemoryDirectory(long inode) {
    super(inode);
  }

  public MemoryNode get(String name) {
    return entries.get(name);
  }

  public Set<String> names() {
    return entries.keySet();
  }

  public int changes() {
    return changes;
  }

  public void remove(String name) {
    put(name, null);
  }

  void put(String name, MemoryNode node) {
    MemoryNode before = set(name, node);
    undo.add(() -> set(name, before));
  }

  void rename(String from, String to) {
    MemoryNode moved = set(from, null);
    MemoryNode replaced = set(to, moved);
    undo.add(
        () -> {
          set(to, replaced);
          set(from, moved);
        });
  }

  private MemoryNode set(String name, MemoryNode node) {
    changes++;
    return node == null ? entries.remove(name) : entries.put(name, node);
  }

  /** The bytes of all files below it. */
  @Override
  public long size() {
    long bytes = 0;
    for (MemoryNode each : entries.values()) {
      bytes += each.size();
    }
    return bytes;
  }

  @Override
  void fsync() {
    undo.clear();
  }

  void fsyncAll() {
    fsync();
    for (MemoryNode each : entries.values()) {
      if (each instanceof MemoryDirectory directory) {
        directory.fsyncAll();
      } else {
        each.fsync();
      }
    }
  }

  @Override
  void losePower(RandomGenerator random) {
    int kept = random.nextBoolean() ? undo.size() : random.nextInt(undo.size() + 1);
    while (undo.size() > kept) {
      undo.remove(undo.size() - 1).run();
    }
    fsync();
    entries.values().forEach(each -> each.losePower(random));
  }

  @Override
  MemoryDirectory copy(long inodeShift) {
    MemoryDirectory copy = new MemoryDirectory(inode + inodeShift);
    entries.forEach((name, each) -> copy.set(name, each.copy(inodeShift)));
    return copy;
  }
}
