/**
 * Runs the schema registry on a broker. {@link milena.schemas.runtime.SchemaRegistry} is the entry
 * point.
 *
 * <p>A read waits until the broker's {@code SchemaFollowerActor} has fetched all committed records
 * of {@code _schemas} from the leader, and then uses the follower's image. A change goes to the
 * {@code SchemaWriterActor} on the leader, which decides it, appends it, and responds after the
 * commit.
 */
package milena.schemas.runtime;
