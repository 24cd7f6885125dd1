/** The sample application of {@code milena dev --demo}. */
package milena.cli.client.demo;
