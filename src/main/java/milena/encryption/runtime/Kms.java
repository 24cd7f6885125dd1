package milena.encryption.runtime;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/** A key management service (KMS) holds the key that wraps a node's keys. Calls block. */
interface Kms {
  /** The longest that one call may take. */
  int TIMEOUT_MS = 10_000;

  /** The size limit of a response. */
  int RESPONSE_BYTES_MAX = 32 * 1024;

  /**
   * The secret of a wrapped key.
   *
   * @throws Exception of which only a {@link KeyFailure}'s message may be shown
   */
  byte[] unwrap(String name, String wrapped) throws Exception;

  /**
   * The KMS that {@code milena.encryption.unwrap} names. Nothing is asked yet.
   *
   * @throws KeyFailure if it names none
   */
  static Kms of(String setting, Optional<Path> tokenFile) {
    if (setting.startsWith("exec:")) {
      return new CommandKms(setting.substring("exec:".length()));
    }
    if (setting.startsWith("vault:")) {
      return VaultKms.of(setting.substring("vault:".length()), tokenFile);
    }
    if (!setting.matches("[\\p{javaJavaIdentifierPart}.]+")) {
      throw new KeyFailure("write exec:COMMAND, vault:https://HOST:8200/transit/KEY, or a class");
    }
    return plugin(setting);
  }

  /** A plugin's method is found by its types, so that it needs nothing of Milena to compile. */
  private static Kms plugin(String className) {
    try {
      Class<?> type = Class.forName(className, true, Utils.getContextOrKafkaClassLoader());
      List<Method> methods = Stream.of(type.getMethods()).filter(Kms::unwraps).toList();
      if (methods.size() != 1) {
        throw new KeyFailure(className + " must have one public method (String, String) to byte[]");
      }
      Object plugin = type.getConstructor().newInstance();
      return (name, wrapped) -> {
        try {
          return (byte[]) methods.get(0).invoke(plugin, name, wrapped);
        } catch (InvocationTargetException e) {
          throw new KeyFailure(className + " has thrown " + e.getCause().getClass().getName());
        }
      };
    } catch (ClassNotFoundException e) {
      throw new KeyFailure("there is no class " + className + ". Put its jar on the CLASSPATH");
    } catch (ReflectiveOperationException | LinkageError e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new KeyFailure(
          "%s can't be created with a public constructor without arguments: %s"
              .formatted(className, cause.getClass().getName()));
    }
  }

  private static boolean unwraps(Method method) {
    return method.getReturnType() == byte[].class
        && List.of(method.getParameterTypes()).equals(List.of(String.class, String.class));
  }
}
