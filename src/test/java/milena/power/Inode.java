package milena.power;

import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.util.Map;

/** A file or directory under any name. It is kept open, so that no other one gets its number. */
sealed interface Inode {
  History<?> history();

  record File(RandomAccessFile open, History<byte[]> history) implements Inode {}

  record Directory(FileChannel open, History<Map<String, Inode>> history) implements Inode {}
}
