#!/usr/bin/env bash
# Measures Milena's streams beside Alpakka Kafka. Without arguments, it updates docs/benchmarks.md. See README.md.
set -euo pipefail
# shellcheck source=bench/node.sh
. "$(dirname "$0")/node.sh"
export LC_ALL=C.UTF-8
records=${RECORDS:-2000000}
seconds=${SECONDS_EACH:-10}
declare -A imports=([alpakka]=akka.kafka [milena]=milena.streams) requests=() results=()

start_client() { # LIBRARY
  local directory=$work/streams-$1 classes="$home/target/milena.jar:$home/target/lib/*:$alpakka" from to
  rm -rf "$directory"
  mkdir "$directory"
  sed "s/^import akka\.kafka\./import ${imports[$1]}./" "$sources/streams/StreamLoad.java" >"$directory/StreamLoad.java"
  javac -proc:none -cp "$classes" "$directory/StreamLoad.java" -d "$directory"
  mkfifo "$directory/rounds"
  # Without container support, the JVM reads no cgroup files, which would count as client I/O.
  exec {from}< <(timeout 1h java -Xms1g -Xmx1g -XX:-UseContainerSupport -Dakka.logger-startup-timeout=1m -cp "$directory:$classes" \
    -Dlogback.configurationFile="$home/src/test/resources/logback-test.xml" milena.bench.streams.StreamLoad \
    "$(address milena)" "${pid[milena]}" "$records" "$seconds" <"$directory/rounds" 2>>"$work/clients.log")
  exec {to}>"$directory/rounds"
  requests[$1]=$to results[$1]=$from
}

round() { # LIBRARY LOAD
  [[ $2 != sink && $2 != exactly-once ]] || warm_pages $((records >> 13))
  echo "$2" >&"${requests[$1]}"
  record "$1" "$2" "$(timeout 180 grep -m1 '^"' <&"${results[$1]}")"
}

prepare
alpakka_version=$(sed -n '/akka-stream-kafka/{n;s|.*<version>\(.*\)<.*|\1|p;q}' "$home/pom.xml")
alpakka=$work/akka-stream-kafka_2.13-$alpakka_version.jar
[ -f "$alpakka" ] || mvn -q -B -f "$here/kafka/pom.xml" dependency:copy \
  -Dartifact="com.typesafe.akka:akka-stream-kafka_2.13:$alpakka_version" -DoutputDirectory="$work"
record all setup "$(printf '"%s":"%s",' build "$("$home/bin/milena" version | sed -n 1p)" alpakka "$alpakka_version" \
  java "$(java --version | sed -n 1p)" date "$(date +%F)" cores "$(nproc)")\"rounds\":$rounds"
up milena
topics milena backlog,written 6
SYSTEMS="alpakka milena"
both 1 start_client
WARMING=1 both 1 round fill
parts=("$@")
[ $# -gt 0 ] || parts=(sink source exactly-once sparse)
for part in "${parts[@]}"; do
  [ "$part" != sparse ] || load create "$(address milena)" sparse 200 5 >/dev/null
  WARMING=1 both 0 round "$part"
  repeat round "$part"
done
report
if [ $# = 0 ]; then
  cp "$out" "$here/streams.jsonl"
  "$here/report.py" "$here/results.jsonl" "$home/docs"
fi
