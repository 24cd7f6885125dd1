/** These fixtures run a cluster as separate processes, on loopback or in network namespaces. */
package milena.chaos.process;
