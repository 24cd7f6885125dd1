/** The second cluster of a chaos run, which mirrors the first. */
package milena.chaos.standby;
