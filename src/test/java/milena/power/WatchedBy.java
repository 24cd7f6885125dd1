package milena.power;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Makes {@link WatchedClasses} use this class's method {@code call}, not that of {@link Disk}. */
@Retention(RetentionPolicy.RUNTIME)
@interface WatchedBy {
  Class<?> value();
}
