#!/usr/bin/env bash
# Starts three nodes again and again beside busy processes, and fails unless each cluster starts and
# keeps its controller. See README.md.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
target=$here/../target
work=${BENCH_DIR:-/tmp/milena-bench}/overload
rounds=${ROUNDS:-20}
[ $# -gt 0 ] || set -- kit embedded dev

[ -f "$target/milena.jar" ] || mvn -q -B -f "$here/../pom.xml" -DskipTests package
mkdir -p "$work/classes"
# The program starts processes through a test fixture, which needs JUnit.
mvn -q -B -f "$here/../pom.xml" dependency:build-classpath -DincludeArtifactIds=junit -Dmdep.outputFile="$work/junit"
libraries=$target/milena.jar:$(cat "$work/junit")
javac -proc:none -cp "$libraries" -sourcepath "$here/../src/test/java" -d "$work/classes" \
  "$here/../src/test/java/milena/bench/testkit/OverloadedStart.java"

busy=()
trap 'kill "${busy[@]}" 2>/dev/null || :' EXIT
trap 'exit 1' INT TERM
for _ in $(seq "${BUSY:-8}"); do
  while :; do :; done &
  busy+=($!)
done

failed=0
for part in "$@"; do
  case $part in
    kit) options=(-XX:TieredStopAtLevel=1 "-Dmilena.test.bundle=$target") ;;
    embedded) options=() ;;
    dev) options=(-XX:TieredStopAtLevel=1 "-Dscript=$here/../bin/milena" "-Ddata=$work/data") ;;
    *) echo "There is no part '$part', only kit, embedded and dev." >&2 && exit 2 ;;
  esac
  good=0
  for round in $(seq "$rounds"); do
    rm -rf "$work/data"
    log=$work/$part-$round.log
    # shellcheck disable=SC2086
    if java "${options[@]}" -cp "$work/classes:$libraries" milena.bench.testkit.OverloadedStart \
      "${WATCH:-10}" ${SETTINGS-} >"$log" 2>&1; then
      good=$((good + 1))
    fi
    echo "$part $round: $(grep '^Result: ' "$log" | cut -c9-); $(grep -cE ' (WARN|ERROR) ' "$log") warnings in $log"
  done
  echo "$part: $good of $rounds started and kept their controller"
  [ "$good" = "$rounds" ] || failed=1
done
rm -rf "$work/data"
exit $failed
