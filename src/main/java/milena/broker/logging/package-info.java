/** Logs what a broker decides on its own, and limits the lines that clients can cause. */
package milena.broker.logging;
