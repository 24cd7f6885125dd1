package milena.schemas.core;

/** A failed registry request, with its error code in Confluent's REST API. */
public final class RegistryError extends RuntimeException {

  public static final int SUBJECT_NOT_FOUND = 40401;
  public static final int VERSION_NOT_FOUND = 40402;
  public static final int SCHEMA_NOT_FOUND = 40403;
  public static final int SUBJECT_SOFT_DELETED = 40404;
  public static final int SUBJECT_NOT_SOFT_DELETED = 40405;
  public static final int VERSION_SOFT_DELETED = 40406;
  public static final int VERSION_NOT_SOFT_DELETED = 40407;
  public static final int CONFIG_NOT_FOUND = 40408;
  public static final int MODE_NOT_FOUND = 40409;
  public static final int INCOMPATIBLE = 409;
  public static final int INVALID_CONFIG = 422;
  public static final int INVALID_SCHEMA = 42201;
  public static final int INVALID_VERSION = 42202;
  public static final int INVALID_LEVEL = 42203;
  public static final int INVALID_MODE = 42204;
  public static final int NOT_PERMITTED = 42205;
  public static final int REFERENCED = 42206;
  public static final int INVALID_SUBJECT = 42208;
  public static final int TOO_LARGE = 42209;
  public static final int STORAGE_FAILED = 50001;
  public static final int TIMED_OUT = 50002;
  public static final int NO_LEADER = 50003;
  public static final int OVERLOADED = 503;

  private final int code;

  public RegistryError(int code, String message) {
    super(message, null, false, false);
    this.code = code;
  }

  RegistryError(int code, String format, Object... arguments) {
    this(code, format.formatted(arguments));
  }

  public int code() {
    return code;
  }

  /** Returns the HTTP status, which is the first three digits of the code. */
  public int status() {
    return code < 1000 ? code : code / 100;
  }
}
