/**
 * Runs the schema registry on a broker. {@link milena.broker.schema.SchemaRegistry} is the entry
 * point. The rest of the feature is in {@code milena.schemas}; these actors can't move there,
 * because released nodes know their messages by class name.
 *
 * <p>A read waits until the broker's {@code SchemaFollower} has fetched all committed records of
 * {@code _schemas} from the leader, and then uses the follower's image. A change goes to the {@code
 * SchemaWriter} on the leader, which decides it, appends it, and responds after the commit.
 */
package milena.broker.schema;
