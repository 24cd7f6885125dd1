package milena.power;

import java.util.Random;

/** Uses the product below a disk's root, and tells the disk what is promised as it goes. */
public interface Story {
  void run(Disk disk, Random random) throws Exception;
}
