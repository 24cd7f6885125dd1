/** Creates the threads and thread pools that Milena runs outside Akka's dispatchers. */
package milena.common.threads;
