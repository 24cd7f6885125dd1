package milena.tiering.store.plugin;

import java.io.Closeable;
import java.util.concurrent.Callable;

/**
 * Describes a storage or metadata plugin before it is instantiated.
 *
 * @param name for operators
 * @param creation makes and configures a new instance
 */
public record TierPlugin<T extends Closeable>(
    String name, PluginClassLoader loader, Callable<T> creation) {}
