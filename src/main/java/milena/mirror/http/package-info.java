/** Adds the mirrors' page to the console. */
package milena.mirror.http;
