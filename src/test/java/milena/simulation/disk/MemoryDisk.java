package milena.simulation.disk;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** A single-threaded file system in memory, which can fill up, fail and lose power. */
public final class MemoryDisk extends FileSystem {
  /** Makes {@link #losePower} undo every change that was not fsynced. */
  public static final RandomGenerator LOSE_ALL_UNFLUSHED = () -> 0;

  private static final long LARGE_BYTES = 1L << 40;
  private static final long NEVER = Long.MAX_VALUE;

  private final MemoryProvider provider = new MemoryProvider(this);
  private MemoryDirectory root = new MemoryDirectory(0);
  private long inodes;
  private int mounts;
  private int ownerChanges;
  private String type = "tmpfs";
  private long changes;
  private long lastChange = NEVER;
  private long capacityBytes = LARGE_BYTES;
  private boolean failsNextOpen;
  private LongSupplier clock = () -> 0;

  /** Null if all files can be opened. */
  private String unopenableName;

  /** Changes through this object bypass the injected faults. */
  public MemoryDirectory root() {
    return root;
  }

  /** Without a clock, all modification times are 0. */
  public void useClock(LongSupplier nowMs) {
    clock = nowMs;
  }

  void touch(MemoryNode node) {
    node.modifiedMs = clock.getAsLong();
  }

  /** Fsyncs everything, as the kernel's writeback eventually does. */
  public void sync() {
    root.fsyncAll();
  }

  public void losePower(RandomGenerator random) {
    root.losePower(random);
  }

  /** The volume drops out with its unflushed writes, and is mounted again in the same boot. */
  public void remount() {
    losePower(LOSE_ALL_UNFLUSHED);
    mounts++;
  }

  /** Sets the file system type that the mount table shows. */
  public void mountAs(String newType) {
    type = newType;
  }

  /** Gives all files a new ctime, as {@code chown -R} does. */
  public void changeOwner() {
    ownerChanges++;
  }

  int ownerChanges() {
    return ownerChanges;
  }

  String type() {
    return type;
  }

  int mounts() {

    return mounts;
  }

  /** Copies the disk. Unlike a block-level snapshot, a copy of the files has other inodes. */
  public MemoryDirectory snapshot(boolean isBlockLevel) {
    return root.copy(isBlockLevel ? 0 : newInode() << 32);
  }

  public void restore(MemoryDirectory snapshot) {
    root = snapshot.copy(0);
  }

  /** Restores one subdirectory of a top-level directory. */
  public void restore(MemoryDirectory snapshot, String parent, String name) {
    MemoryNode older = ((MemoryDirectory) snapshot.get(parent)).get(name);
    ((MemoryDirectory) root.get(parent)).put(name, older == null ? null : older.copy(0));
  }

  /** Rejects all but the next changes, which leaves the files as a crash at that point would. */
  public void freezeAfter(int moreChanges) {
    lastChange = changes + moreChanges;
  }

  public boolean isFrozen() {
    return changes > lastChange;
  }

  /** Fails one call as if the process had no free file descriptor. */
  public void failNextOpen() {
    failsNextOpen = true;
  }

  /** Fails each call for this file in the same way. */
  public void failOpensOf(String name) {
    unopenableName = name;
  }

  public boolean failsNextOpen() {
    return failsNextOpen;
  }

  /** Ends the faults that don't outlast a process. */
  public void unfreeze() {
    lastChange = NEVER;
    failsNextOpen = false;
    unopenableName = null;
  }

  public void leaveFree(long bytes) {
    capacityBytes = root.size() + bytes;
  }

  public void enlarge() {
    capacityBytes = LARGE_BYTES;
  }

  public boolean isSmall() {
    return capacityBytes < LARGE_BYTES;
  }

  long capacityBytes() {
    return capacityBytes;
  }

  long freeBytes() {
    return isSmall() ? Math.max(0, capacityBytes - root.size()) : capacityBytes;
  }

  int fitting(int bytes) {
    return (int) Math.min(bytes, freeBytes());
  }

  long newInode() {
    return ++inodes;
  }

  void beforeChange() throws IOException {
    if (++changes > lastChange) {
      throw new IOException("Input/output error");
    }
  }

  void beforeOpen(Path path) throws IOException {
    if (failsNextOpen || unopenableName != null && path.toString().endsWith(unopenableName)) {
      failsNextOpen = false;
      throw new FileSystemException(path.toString(), null, "Too many open files");
    }
  }

  /** Returns the path of an entry of the root directory. */
  @Override
  public Path getPath(String name, String... none) {
    return new MemoryPath(this, null, "").resolve(name);
  }

  @Override
  public FileSystemProvider provider() {
    return provider;
  }

  @Override
  public Set<String> supportedFileAttributeViews() {
    return Set.of("basic", "unix");
  }

  @Override
  public void close() {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean isOpen() {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean isReadOnly() {
    throw new UnsupportedOperationException();
  }

  @Override
  public String getSeparator() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Iterable<Path> getRootDirectories() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Iterable<FileStore> getFileStores() {
    throw new UnsupportedOperationException();
  }

  @Override
  public PathMatcher getPathMatcher(String pattern) {
    throw new UnsupportedOperationException();
  }

  @Override
  public UserPrincipalLookupService getUserPrincipalLookupService() {
    throw new UnsupportedOperationException();
  }

  @Override
  public WatchService newWatchService() {
    throw new UnsupportedOperationException();
  }
}
