/** Presents records and schemas to people, for the command line, the console and the test kit. */
package milena.schemas.core.view;
