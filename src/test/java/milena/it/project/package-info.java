/** These tests run the examples, build sample projects against the artifacts, and check NOTICE. */
package milena.it.project;
