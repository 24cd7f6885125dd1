/** These tests run clusters from the Helm chart and the settings files in {@code deploy/}. */
package milena.chaos.deploy;
