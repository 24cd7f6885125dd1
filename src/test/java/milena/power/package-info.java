/**
 * Tests a loss of power. A {@link milena.power.Story} uses the product on a {@link
 * milena.power.Disk}, which records each change and each force, and says what is promised from then
 * on. An {@link milena.power.Outage} then writes out what the disk may hold after any step, and the
 * promise is checked there.
 *
 * <p>The disk sees the calls of Milena and Ratis because {@link milena.power.WatchedClasses} loads
 * their classes. The stories lie in the packages that they test.
 */
package milena.power;
