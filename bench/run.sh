#!/usr/bin/env bash
# Measures Milena beside Apache Kafka. Without arguments, it updates docs/reference/benchmarks.md. See README.md.
set -euo pipefail
# shellcheck source=bench/node.sh
. "$(dirname "$0")/node.sh"
export LC_ALL=C.UTF-8
warm=${WARM:-120}
seconds=${SECONDS_EACH:-15}
records=${RECORDS:-600000}
rate_one=${RATE:-10000}
rate_three=$((rate_one / 20))
thousands=${THOUSANDS:-20}

more() { # SYSTEM
  [ -z "${stalls:-}" ] || echo "log.dirs=$work/data-$1/1/healthy,$work/data-$1/1/stalling"
  [ -z "${keys:-}" ] || tls_listener "$1" "$keys"
}

steady_load() { # SYSTEM SECONDS
  tell_clients "$(address "$1") steady0 $((nodes > 1 ? rate_three : rate_one)) $2 ${pid[$1]}"
  clients_answer $(($2 + 180))
}
steady() { # SYSTEM
  warm_pages
  record "$1" steady "$(steady_load "$1" "$seconds")"
}

warm_up() { # SYSTEM SECONDS
  up "$1"
  load create "$(address "$1")" steady 1 48 >/dev/null
  steady_load "$1" "$2" >/dev/null
}

# Each load has code of its own to compile, so its first round doesn't count.
warm_repeat() { WARMING=1 both 0 "$@"; repeat "$@"; } # FUNCTION ARGS...

stock_tool() { # SYSTEM ROW RECORDS PATTERN TOOL ARGS...: the pattern finds the throughput in the tool's last line
  local before rate to=(--bootstrap-server "$(endpoint "$1" 1 ${tls:+2})" ${tls:+--command-config "$keys.properties"})
  before=$(cpu "$1")
  rate=$(tool "${@:5}" "${to[@]}" --topic backlog --num-records "$3" | tail -1 | sed -E "s|$4|\1|")
  record "$1" "$2${tls:+ tls}" "\"records_per_s\":$rate,\"cpu_s_per_gb\":$(calc "($(cpu "$1") - $before) / (1024 * $3 / 1e9)")"
}

produce() { # SYSTEM
  sync
  warm_pages $((records >> 10))
  stock_tool "$1" produce "$records" '.* ([0-9.]+) records/sec.*' ProducerPerformance --record-size 1024 --throughput -1
}

consume() { # SYSTEM
  stock_tool "$1" consume $((records * (rounds + 1))) '.*, *(.*)' ConsumerPerformance --group "bench-$RANDOM$RANDOM" --timeout 60000
}

readers() { "$here/readers.py" "$1" "$(address "$1")" "${pid[$1]}" 1 $((seconds / 4)) 50 | keep; }

part_one() {
  local keys=$work/keys.p12
  make_keys "$keys"
  both 1 warm_up "$warm"
  repeat steady
  both 1 topics backlog,readers 6
  warm_repeat produce
  warm_repeat readers
  warm_repeat consume
  tls=1 warm_repeat produce
  tls=1 warm_repeat consume
  warm_repeat measure TransactionLoad $((seconds / 2))
}

warm_fail_over() { # SYSTEM FAULT
  fail_over "$@"
  # The restarted node warms up before the next measurement.
  steady_load "$1" $((seconds / 2)) >/dev/null
}

part_three() {
  local nodes=3
  # The measured rate leaves Kafka idle CPU on two cores, but would warm the brokers too slowly.
  rate_three=$((rate_three * 4)) both 1 warm_up $((warm * 3 / 2))
  repeat steady
  repeat warm_fail_over kill-leader
  repeat warm_fail_over kill-controller
}

part_start() { with_warm_client repeat start_alone; }

run_as() { exec env ${stalls:+"LD_PRELOAD=$stalls"} "${@:2}"; }
stalled() { record "$1" disk "$(program DirectoryLatency "$(address "$1")" steady0 $((seconds / 2)) "$seconds")"; }

part_disk() {
  local stalls=$work/stall.so
  cc -O2 -Wall -shared -fPIC -o "$stalls" "$here/stall.c"
  both 1 warm_up $((warm / 2))
  repeat stalled
}

with_replicas() { # SYSTEM JAVA-VERSION
  # Without its list of classes, a node builds no class-data archive during the measurement.
  local options="-XX:DumpLoadedClassList=/dev/null -Xlog:safepoint:file=$work/$1.pauses::filecount=0"
  [ "$1" != zgc ] || options+=" -XX:+UseZGC"
  [ "$1 $2" != "zgc 21" ] || options+=" -XX:+ZGenerational"
  rm -f "$work/$1.pauses" "$work/$1-1.log"
  MILENA_OPTS=$options up "$1"
  load create "$(address "$1")" idle "$thousands" 1000 >/dev/null
  warm_up "$1" $((warm / 2))
}

pauses() { # SYSTEM ROW: the longest pause and the fences count from the node's start
  local fields longest fences
  fields=$(steady_load "$1" "$seconds")
  longest=$(grep -oP 'Total: \K[0-9]+' "$work/$1.pauses" | sort -n | tail -1)
  fences=$(grep -c 'Fencing broker' "$work/$1-1.log") || :
  record "$1" "$2" "$fields,\"pause_ms\":$(calc "$longest / 1e6"),\"fences\":$fences"
}

part_collectors() {
  local SYSTEMS="milena zgc" jdk version
  for jdk in ${JDKS:-$(dirname "$(dirname "$(readlink -f "$(command -v java)")")")}; do
    version=$(grep -oP '^JAVA_VERSION="\K[0-9]+' "$jdk/release")
    JAVA_HOME=$jdk both 1 with_replicas "$version"
    repeat pauses "Java $version"
    clean_up
  done
}

parts=("$@")
[ $# -gt 0 ] || parts=(start one three disk collectors)
for part in "${parts[@]}"; do
  declare -F "part_$part" >/dev/null || fail "Unknown part: $part. See bench/README.md."
done
# Both systems must run on the same JDK, the one on the PATH.
unset JAVA_HOME
prepare
describe_run warm "$warm" rate_one "$rate_one" rate_three "$rate_three" replicas "$thousands,000"
start_clients SteadyLoad
for part in "${parts[@]}"; do
  "part_$part"
  clean_up
done
report "$@"
