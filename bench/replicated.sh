#!/usr/bin/env bash
# Measures three replicas beside Apache Kafka. Without arguments, it updates docs/reference/benchmarks.md. See README.md.
set -euo pipefail
NODES=3
# shellcheck source=bench/node.sh
. "$(dirname "$0")/node.sh"
seconds=${SECONDS_EACH:-5}
warm=${WARM:-270}

# The next round reuses the pages of a deleted topic, which the disk then needn't write.
more() { echo log.segment.delete.delay.ms=100; }

run_round() { # SYSTEM ROW: leaves its figures in $fields
  # The journal's fsyncs would wait behind the pages that earlier rounds have left.
  [[ $2 != fsync* ]] || sync
  sleep 0.5
  [[ -n ${WARMING:-} || ! $2 =~ peak|zstd|reassign ]] || warm_pages $((seconds * 400))
  tell_clients "$1 $(address "$1") $2 $seconds ${pid[$1]}"
  while fields=$(clients_answer 400) && [[ $fields = [1-3] ]]; do
    stop TERM "$1" "$fields"
    launch "$1" "$fields"
    tell_clients launched
  done
  free_pages
  record "$1" "$2" "$fields"
}

figure() { grep -oP "\"$1\":\K-?[0-9]+" <<<"$fields"; }

# Under full load the cost also stands still while the JIT compiler waits for a core, so both count.
warm_up() { # SYSTEM ROW
  local began=$SECONDS cost=1000000000 previous limit=$warm
  [[ $2 = "${rows[0]}" || $2 = fleet-peak ]] || limit=$((warm / 6))
  while ((SECONDS - began < limit)); do
    WARMING=1 run_round "$@"
    previous=$cost cost=$(figure cpu_ns_per_record)
    ((cost * 100 < previous * 95 || $(figure compiler_percent) > 10)) || break
  done
  record "$1" "$2" "\"warm_up_s\":$((SECONDS - began))"
}

relay_up() {
  cc -O2 -Wall -Wextra -Werror -o "$work/relay" "$here/relay.c"
  mkdir -p "$work"/data-relay/{1,2,3}
  launch relay 1 2 3
}

new_cluster() { # SYSTEM
  up "$1"
  seconds=10 run_round "$1" fleet-new
  drop "$1"
}

# Kafka keeps a file open for each replica.
wide_fail_over() { # SYSTEM
  local heap=2g files thousands
  files=$(ulimit -n)
  thousands=${THOUSANDS:-$((files >= 32000 ? 30 : files / 1000 - 2))}
  up "$1"
  record "$1" wide-failover "$(LIMIT=3600 program WideFailover "$(address "$1")" "${pid[$1]}" "$thousands")"
  drop "$1"
}

row() { # ROW
  case $1 in
    fleet-new) clean_up; repeat new_cluster ;;
    wide-failover) clean_up; repeat wide_fail_over ;;
    fleet-*)
      both 1 up
      both 1 warm_up "$1"
      relay_up
      SYSTEMS="${SYSTEMS:-kafka milena} relay" repeat run_round "$1"
      drop relay
      ;;
    idle) both 1 up; IDLE=$((seconds * 2)) repeat idle idle ;;
    restart)
      clean_up
      both 1 up
      WARMING=1 both 1 run_round plain-2000
      repeat run_round restart
      ;;
    *)
      both 1 up
      both 1 warm_up "$1"
      repeat run_round "$1"
      ;;
  esac
}

rows=("$@")
[ $# -gt 0 ] || rows=(peak zstd {plain,fsync}-{peak,2000} reassign idle fleet-{peak,5000,lone}
  {,fsync-}wide-2000 restart fleet-new wide-failover)
unset JAVA_HOME
ulimit -n "$(ulimit -Hn)"
prepare
describe_run seconds "$seconds" warm "$warm"
start_clients ReplicatedLoad
for name in "${rows[@]}"; do row "$name"; done
report "$@"
