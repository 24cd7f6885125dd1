package milena.common;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/** Explains why a file can't be used. The JDK's messages are often only the file's name. */
public final class FileErrors {
  private FileErrors() {}

  /** The reason, to be put after a colon; without a full stop. */
  public static String reason(IOException failure) {
    String file = failure instanceof FileSystemException named ? named.getFile() : null;
    if (failure instanceof AccessDeniedException) {
      return "the user " + System.getProperty("user.name") + " has no permission for " + file;
    }
    if (failure instanceof NoSuchFileException) {
      return "no such file or directory";
    }
    if (failure instanceof FileAlreadyExistsException) {
      return file + " exists and is not a directory";
    }
    return failure.getMessage() == null ? failure.toString() : failure.getMessage();
  }

  /** The {@link #reason}, with the name of a missing file. */
  public static String describe(IOException failure) {
    return failure instanceof NoSuchFileException missing
        ? missing.getFile() + " is missing"
        : reason(failure);
  }
}
