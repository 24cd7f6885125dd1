#!/usr/bin/env bash
# Measures one node of each system with stock clients. See README.md.
set -euo pipefail
# shellcheck source=bench/node.sh
. "$(dirname "$0")/node.sh"
seconds=${SECONDS_EACH:-5}

count() { if [ "$1" = 100 ]; then echo "${N100:-2000000}"; else echo "${N1K:-400000}"; fi; } # BYTES

ready() { # SYSTEM: a part takes over the warm node of the part before it
  [ -z "${pid[$1]}" ] || return 0
  up "$1"
  topics "$1" 100-default,1024-default,1024-large,groups,latency,turn 6
}

perf() { # SYSTEM ROW BYTES PATTERN TOOL ARGS...: the pattern finds the rate in the tool's last line
  local n before rate
  n=$(count "$3")
  before=$(cpu "$1")
  rate=$(tool "${@:5}" --bootstrap-server "$(address "$1")" --num-records "$n" | tail -1 | sed -E "s|$4|\1|")
  record "$1" "$2" "\"records_per_s\":$rate,\"cpu_s_per_gb\":$(calc "($(cpu "$1") - $before) / ($3 * $n / 1e9)")"
}

produce() { # SYSTEM BYTES ACKS BATCHING [TOPIC]
  local config=("acks=$3")
  [ "$4" = default ] || config+=(batch.size=262144 linger.ms=20)
  sync
  warm_pages $(($(count "$2") * $2 >> 20))
  perf "$1" "${age:-}produce $2 B, acks=$3, $4 batches" "$2" '.* ([0-9.]+) records/sec.*' ProducerPerformance \
    --topic "${5:-$2-$4}" --record-size "$2" --throughput -1 --reporting-interval 600000 --command-property "${config[@]}"
}

consume() { # SYSTEM BYTES
  perf "$1" "${age:-}consume $2 B" "$2" '.*, *(.*)' ConsumerPerformance \
    --topic "$2-default" --group "bench-$RANDOM$RANDOM" --timeout 60000 --hide-header
}

writes() { # SYSTEM
  produce "$1" 100 1 default
  produce "$1" 1024 all default
  produce "$1" 1024 all large
}
writes_and_reads() { writes "$1"; consume "$1" 100; }

part_produce() {
  both 1 drop
  both 1 ready
  for i in $(seq "${WARM:-2}"); do age="young: " both "$i" writes_and_reads; done
  repeat writes_and_reads
}

grouped() { # SYSTEM
  WARMING=1 produce "$1" 1024 all large groups
  measure "$1" GroupThroughput groups "$(count 1024)" "$rounds"
}
part_groups() { both 1 ready; both 1 grouped; }

latency() { # SYSTEM
  sync
  warm_pages 0
  record "$1" "latency 5,000/s of 1 KiB, acks=all, linger 0" "$(load latency "$(address "$1")" latency 5000 1024 "$seconds" 0)"
  [ "$1" = nothing ] || record "$1" "end to end, one record at a time" "$(load turn "$(address "$1")" turn 4000 1024)"
}
part_latency() { both 1 ready; repeat latency; }

part_nothing() { up nothing; SYSTEMS=nothing repeat writes; SYSTEMS=nothing repeat latency; drop nothing; }

flush() { record "$1" "flush.messages=1, 100 producers" "$(load flush "$(address "$1")" flush 1 100 "$seconds")"; }
part_flush() { both 1 ready; both 1 topics flush 1 flush.messages=1; repeat flush; }

start_alone() { started "$1" "$2"; drop "$1"; } # SYSTEM ROW
part_start() { both 1 drop; with_warm_client repeat start_alone start; }

part_folder() {
  local from=$home home="$work/Milena für alle (1)"
  both 1 drop
  rm -rf "$home"
  mkdir -p "$home/target"
  cp -a "$from"/{bin,application.conf} "$home"
  cp -a "$from"/target/{milena.jar,lib} "$home/target"
  make_archive
  with_warm_client repeat start_alone "start from a folder of any name"
}

grow_alone() { up "$1"; idle_and_grow "$1"; drop "$1"; }
part_partitions() { both 1 drop; both 1 grow_alone; }

prepare
[ $# -gt 0 ] || set -- start folder produce groups latency flush nothing partitions
for part; do "part_$part"; done
report
