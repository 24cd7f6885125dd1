#!/usr/bin/env bash
# Measures the test kit beside spring-kafka-test's embedded broker. See README.md.
set -euo pipefail
# shellcheck source=bench/node.sh
. "$(dirname "$0")/node.sh"
target=$home/target
work=$work/testkit
kit=$target/artifacts/milena-test.jar
mkdir -p "$work/classes"

if [ ! -d "$work/libs" ]; then
  echo "Fetching the embedded broker ..."
  mvn -q -B -f "$here/testkit/pom.xml" dependency:copy-dependencies \
    -DincludeScope=runtime -DoutputDirectory="$work/libs"
fi
if [ ! -f "$kit" ]; then
  echo "Building Milena ..."
  mvn -q -B -f "$home/pom.xml" -DskipTests -DskipPackages package
fi
javac -nowarn -proc:none -cp "$kit:$work/libs/*" -d "$work/classes" "$sources"/testkit/{SuiteTime,ComparedBrokers}.java

# The embedded broker and milena-test get the same clients; a node inside the JVM needs its own.
clients=$(printf '%s:' "$work"/libs/{kafka-clients,slf4j-api}-*[0-9].jar)
declare -A classes=([embedded]="$work/libs/*" [milena-test]="$kit:$clients" [milena]="$target/milena.jar")

rows=('first broker' 'second broker' 'a hundred small tests' 'ten transactions')
for _ in $(seq "$rounds"); do
  for system in embedded milena-test milena; do
    read -ra ms < <(timeout -k 5 300 java -Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider \
      -cp "$work/classes:${classes[$system]}" milena.bench.testkit.SuiteTime "$system" 2>>"$work/log" |
      grep '^times ' | cut -d' ' -f3-)
    for i in "${!rows[@]}"; do record $system "test kit: ${rows[i]}" "\"ms\":${ms[i]}"; done
  done
done
report
