/** Remembers a group's last rebalances, and detects a group that keeps rebalancing. */
package milena.group.history;
