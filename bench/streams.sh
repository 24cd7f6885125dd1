#!/usr/bin/env bash
# Measures Milena's streams beside Alpakka Kafka. Without arguments, it updates docs/reference/benchmarks.md. See README.md.
set -euo pipefail
# shellcheck source=bench/node.sh
. "$(dirname "$0")/node.sh"
export LC_ALL=C.UTF-8
records=${RECORDS:-2000000}
seconds=${SECONDS_EACH:-10}
SYSTEMS=${SYSTEMS:-alpakka milena}
declare -A imports=([alpakka]=akka.kafka [milena]=milena.streams [earlier]=milena.streams)
declare -A builds=([alpakka]=$home [milena]=$home [earlier]=${EARLIER:-}) classes=() requests=() results=() instances=()
trap 'kill -KILL "${instances[@]}" 2>/dev/null || true; clean_up' EXIT
java_options=(-Dakka.logger-startup-timeout=1m "-Dlogback.configurationFile=$home/src/test/resources/logback-test.xml")

start_client() { # LIBRARY
  local directory=$work/streams-$1 source from to
  classes[$1]="$directory:${builds[$1]}/target/milena.jar:${builds[$1]}/target/lib/*:$alpakka"
  rm -rf "$directory"
  mkdir "$directory"
  for source in "$sources"/streams/[A-Z]*.java; do
    sed "s/^import akka\.kafka\./import ${imports[$1]}./" "$source" >"$directory/${source##*/}"
  done
  javac -proc:none -cp "${classes[$1]}" "$directory"/*.java -d "$directory"
  mkfifo "$directory/rounds"
  # Without container support, the JVM reads no cgroup files, which would count as client I/O.
  exec {from}< <(timeout 2h java -Xms1g -Xmx1g -XX:-UseContainerSupport "${java_options[@]}" -cp "${classes[$1]}" milena.bench.streams.StreamLoad \
    "$(address milena)" "${pid[milena]}" "$records" "$seconds" <"$directory/rounds" 2>>"$work/clients.log")
  exec {to}>"$directory/rounds"
  requests[$1]=$to results[$1]=$from
}

link() { # LIBRARY
  [ "$1" != alpakka ] || return 0
  rm -rf "$work/link"
  record "$1" link "$(timeout 10m java -Xms1g -Xmx1g "${java_options[@]}" -cp "${classes[$1]}" milena.bench.streams.LinkLoad \
    "$work/link" $((records / 5)) 2>>"$work/clients.log" | grep '^"')"
  rm -rf "$work/link"
}

start_instance() { # LIBRARY GROUP ROLE NAME
  # Each JVM starts beside those that are measured, so it compiles as little as possible.
  java -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "${java_options[@]}" -cp "${classes[$1]}" milena.bench.streams.DeployedService \
    "$(address milena)" "$2" "$3" >"$work/deployment/$4" 2>>"$work/clients.log" </dev/null &
  instances[$4]=$!
}

stop_instance() { # NAME
  kill -TERM "${instances[$1]}"
  wait "${instances[$1]}" || true
  unset "instances[$1]"
}

await_partitions() { # COUNT FILE...: until these instances have processed so many partitions from now on
  local since
  since=$(now)
  until [ "$(tail -qn 500 "${@:2}" | awk -v since="$since" '$1 == "at" && $2 > since && NF == 4 {print $3}' | sort -u | wc -l)" -ge "$1" ]; do
    [ $(($(now) - since)) -lt 180000 ] || fail "The service has stalled, see $work/deployment"
    sleep 0.5
  done
}

deploy() { # LIBRARY PROTOCOL: replaces three instances in turn, each after its successor has got records
  local group=$1-$RANDOM-$RANDOM files=$work/deployment name began
  rm -rf "$files"
  mkdir "$files"
  start_instance "$1" "$group" produce producer
  for name in 1 2 3; do start_instance "$1" "$group" "$2" "old$name"; done
  sleep 1
  for name in 1 2 3; do await_partitions 1 "$files/old$name"; done
  # Without committed offsets, a new owner would skip records instead of repeating them.
  sleep 11
  began=$(now)
  for name in 1 2 3; do
    start_instance "$1" "$group" "$2" "new$name"
    sleep 1
    await_partitions 1 "$files/new$name"
    await_partitions 6 "$files"/*
    stop_instance "old$name"
    await_partitions 6 "$files"/*
  done
  record "$1" "deployment $2" "$(sort -k2,2n "$files"/* | awk -v began="$began" '$1 == "at" && NF == 4 {
    if ($2 > began && $2 - last[$3] > pause) pause = $2 - last[$3]
    if (seen[$3, $4]++ && $2 > began) repeated++
    last[$3] = $2
  } END {printf "\"pause_ms\":%d,\"repeated\":%d", pause, repeated}')"
  for name in "${!instances[@]}"; do stop_instance "$name"; done
}

round() { # LIBRARY LOAD
  [[ $2 != sink && $2 != exactly-once ]] || warm_pages $((records >> 13))
  echo "$2" >&"${requests[$1]}"
  record "$1" "$2" "$(timeout 180 grep -m1 '^"' <&"${results[$1]}")"
}

EARLIER="" prepare
alpakka_version=$(sed -n '/akka-stream-kafka/{n;s|.*<version>\(.*\)<.*|\1|p;q}' "$home/pom.xml")
alpakka=$work/akka-stream-kafka_2.13-$alpakka_version.jar
[ -f "$alpakka" ] || mvn -q -B -f "$here/kafka/pom.xml" dependency:copy \
  -Dartifact="com.typesafe.akka:akka-stream-kafka_2.13:$alpakka_version" -DoutputDirectory="$work"
describe_run alpakka "$alpakka_version"
up milena
topics milena backlog,written 6
both 1 start_client
WARMING=1 both 1 round fill
parts=("$@")
[ $# -gt 0 ] || parts=(sink source exactly-once link deployment sparse sink-heap source-heap)
for part in "${parts[@]}"; do
  case $part in
    link)
      repeat link
      continue
      ;;
    deployment)
      topics milena deployment 6
      repeat deploy classic
      repeat deploy consumer
      continue
      ;;
    sparse) load create "$(address milena)" sparse 200 5 >/dev/null ;;
    sink-heap) topics milena wide 1000 ;;
    source-heap)
      topics milena deep 300
      WARMING=1 round "${SYSTEMS##* }" fill-deep
      ;;
  esac
  WARMING=1 both 0 round "$part"
  repeat round "$part"
done
report "$@"
