#!/usr/bin/env bash
# Measures the test kit beside spring-kafka-test's embedded broker. See README.md.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
target=$here/../target
work=${BENCH_DIR:-/tmp/milena-bench}/testkit
kit=$target/artifacts/milena-test.jar
mkdir -p "$work/classes"

if [ ! -d "$work/libs" ]; then
  echo "Fetching the embedded broker ..."
  mvn -q -B -f "$here/testkit/pom.xml" dependency:copy-dependencies \
    -DincludeScope=runtime -DoutputDirectory="$work/libs"
fi
if [ ! -f "$kit" ]; then
  echo "Building Milena ..."
  mvn -q -B -f "$here/../pom.xml" -DskipTests package
fi
javac -nowarn -proc:none -cp "$kit:$work/libs/*" -d "$work/classes" "$here"/testkit/*.java

# The embedded broker and milena-test get the same clients; a node inside the JVM needs its own.
clients=$(printf '%s:' "$work"/libs/{kafka-clients,slf4j-api}-*[0-9].jar)
declare -A classes=([embedded]="$work/libs/*" [milena-test]="$kit:$clients" [milena]="$target/milena.jar")

: >"$work/times"
for _ in $(seq "${ROUNDS:-3}"); do
  for system in embedded milena-test milena; do
    timeout -k 5 300 java -Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider \
      -cp "$work/classes:${classes[$system]}" Suite "$system" 2>>"$work/log" |
      grep '^times ' | tee -a "$work/times" >&2
  done
done

median() { # SYSTEM COLUMN
  grep "^times $1 " "$work/times" | cut -d' ' -f"$2" | sort -n |
    awk '{all[NR] = $1} END {printf "%.2f", all[int((NR + 1) / 2)] / 1000}'
}
echo '| seconds | embedded broker | milena-test | Milena inside the JVM |'
echo '| --- | --: | --: | --: |'
column=3
for row in 'first broker' 'second broker' 'a hundred small tests' 'ten transactions'; do
  echo "| $row | $(median embedded $column) | $(median milena-test $column) | $(median milena $column) |"
  column=$((column + 1))
done
