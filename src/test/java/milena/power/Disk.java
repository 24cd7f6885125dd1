package milena.power;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.invoke.MethodHandle;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Records what happens below a directory, step by step. A step is a call that changes or forces
 * something, or a new promise. The calls work on real files, except that forces are only noted.
 */
public final class Disk {
  /** Checks the files that a loss of power has left below a directory. */
  public interface Promise {
    void check(Path root) throws Exception;
  }

  /** A moment at which the power may fail, with the lines of the product that have just forced. */
  record Step(String what, Inode.Directory root, Promise promise, Set<String> forcedBy) {}

  private static volatile Disk watching;

  private final Path root;
  private final List<Step> steps = new ArrayList<>();
  private final Map<Object, Inode> byNumber = new HashMap<>();
  private final Map<Object, Inode> byChannel = new HashMap<>();
  private final List<Closeable> open = new ArrayList<>();
  private Inode.Directory top;
  private Promise promise = anything -> {};
  private String chapter = "the start";
  private int promisedAt;
  private boolean forcing = true;

  private Disk(Path root) {
    this.root = root;
  }

  /** Runs a story in an empty directory. */
  static List<Step> record(Story story, long seed, Path root) throws Exception {
    Disk disk = new Disk(root.toRealPath());
    try {
      disk.settle();
      watching = disk;
      story.run(disk, new Random(seed));
      return disk.steps;
    } finally {
      watching = null;
      for (Closeable each : disk.open) {
        each.close();
      }
    }
  }

  public Path root() {
    return root;
  }

  /** Replaces the promise. It must hold after a loss of power from now on. */
  public synchronized void promise(String chapter, Promise promise) {
    this.chapter = chapter;
    this.promise = promise;
    promisedAt = steps.size();
    step("the promise", Set.of());
  }

  /** While this is false, forces do nothing, as if the process were killed before each. */
  public synchronized void forcing(boolean forcing) {
    this.forcing = forcing;
  }

  /**
   * Replaces the files by what a loss of power at some step since the last promise leaves. The
   * story must have closed them.
   */
  public synchronized void losePower(Random random) throws IOException {
    int step = promisedAt + random.nextInt(steps.size() - promisedAt);
    new Outage(steps, step, "", Outage.Loss.ANY, random).write(root);
    settle();
  }

  /** Takes all that is below the root now as forced. */
  public synchronized void settle() throws IOException {
    byNumber.clear();
    top = (Inode.Directory) inode(root, true);
  }

  /** Stands in for a method of {@link Files} or {@link FileChannel}. */
  static Object call(String name, MethodHandle original, Object[] arguments) throws Throwable {
    Disk disk = watching;
    if (disk == null) {
      return name.equals("force") ? null : original.invokeWithArguments(arguments);
    }
    synchronized (disk) {
      Object result = name.equals("force") ? null : original.invokeWithArguments(arguments);
      disk.after(name, arguments, result);
      return result;
    }
  }

  private void after(String name, Object[] arguments, Object result) throws IOException {
    boolean changed = false;
    String what = name;
    for (Object argument : arguments) {
      if (argument instanceof Path path && path.startsWith(root)) {
        what += " " + root.relativize(path);
        for (Path each = path; each.startsWith(root); each = each.getParent()) {
          changed |= Files.exists(each) && look(inode(each, false), each);
        }
        if (result instanceof FileChannel) {
          byChannel.put(result, inode(path, false));
        }
      }
    }
    Inode used = arguments[0] instanceof FileChannel ? byChannel.get(arguments[0]) : null;
    if (used instanceof Inode.File) {
      changed |= look(used, null);
    }
    if (used != null && name.equals("force") && forcing) {
      Set<String> lines =
          StackWalker.getInstance()
              .walk(
                  frames ->
                      frames
                          .map(frame -> frame.getClassName() + ":" + frame.getLineNumber())
                          .collect(Collectors.toSet()));
      used.history().forced(steps.size(), lines);
      step(what, lines);
    } else if (changed) {
      step(what, Set.of());
    }
  }

  private void step(String what, Set<String> forcedBy) {
    steps.add(new Step(what + " in " + chapter, top, promise, forcedBy));
  }

  /** Notes the present content; false if it is as before. */
  private boolean look(Inode inode, Path path) throws IOException {
    return inode instanceof Inode.File file
        ? file.history().see(steps.size(), bytes(file.open()))
        : ((Inode.Directory) inode).history().see(steps.size(), names(path, false));
  }

  private Inode inode(Path path, boolean isForced) throws IOException {
    BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
    Inode inode = byNumber.get(attributes.fileKey());
    if (inode == null) {
      if (attributes.isDirectory()) {
        FileChannel channel = FileChannel.open(path);
        open.add(channel);
        inode =
            new Inode.Directory(channel, new History<>(isForced ? names(path, true) : Map.of()));
      } else {
        RandomAccessFile file = new RandomAccessFile(path.toFile(), "r");
        open.add(file);
        inode = new Inode.File(file, new History<>(isForced ? bytes(file) : new byte[0]));
      }
      byNumber.put(attributes.fileKey(), inode);
      look(inode, path);
    }
    return inode;
  }

  private Map<String, Inode> names(Path directory, boolean isForced) throws IOException {
    Map<String, Inode> names = new TreeMap<>();
    for (String name : directory.toFile().list()) {
      names.put(name, inode(directory.resolve(name), isForced));
    }
    return names;
  }

  private static byte[] bytes(RandomAccessFile file) throws IOException {
    byte[] bytes = new byte[(int) file.length()];
    file.seek(0);
    file.readFully(bytes);
    return bytes;
  }
}
