/** These programs measure the test kit, for {@code bench/overload.sh}. */
package milena.bench.testkit;
