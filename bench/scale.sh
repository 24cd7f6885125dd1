#!/usr/bin/env bash
# Measures how costs scale with the number of members, groups, connections or partitions. See README.md.
set -euo pipefail
HEAP=${HEAP:-512m}
ROUNDS=${ROUNDS:-1}
# shellcheck source=bench/node.sh
. "$(dirname "$0")/node.sh"

# Thousands connect at once, and a connection that finds the queue full waits for a second.
more() { echo socket.listen.backlog.size=4096; }

crashed() { # SYSTEM MIB
  local began fields filling
  measure "$1" ColdReadLoad fill "$2" &
  filling=$!
  # Pages that were just freed are the cheapest to write to, see warm_pages.
  while kill -0 $filling 2>/dev/null; do "$here/uncache.py" "$work/data-$1" old-; done
  wait $filling || return
  stop KILL "$1" 1
  # The larger log doesn't fit into the page cache, so neither may be there.
  "$here/uncache.py" "$work/data-$1" old-
  began=$(now)
  launch "$1" 1
  fields=$(program TimeToWritable "$(address "$1")" old-0 "$began") || return
  record "$1" "scale: MiB of log after a crash" "\"x\":$2,$fields,\"cpu_s\":$(cpu "$1")"
}

returned() { # SYSTEM PARTITIONS: the third node is killed, and started again
  local began led in_sync before
  began=$(now)
  stop KILL "$1" 3
  led=$(program IsrRecoveryTime "$(endpoint "$1" 1)" "$began" 3) || return
  began=$(now)
  launch "$1" 3
  before=$(cpu "$1")
  in_sync=$(program IsrRecoveryTime "$(endpoint "$1" 1)" "$began") || return
  record "$1" "scale: kill -9 of a node, replicas: $REPLICAS" \
    "\"x\":$2,\"led_ms\":$led,\"in_sync_ms\":$in_sync,\"cpu_s\":$(calc "$(cpu "$1") - $before")"
}

scale() { # SYSTEM PART COUNT: a system that fails has no row, and the others go on
  local LIMIT=${LIMIT:-900}
  up "$1"
  case $2 in
    log) crashed "$1" "$3" ;;
    partitions)
      measure "$1" ScalingCost "$2" "$3" "partitions, replicas: $REPLICAS" "${IDLE:-30}" &&
        [ "$REPLICAS" -gt 1 ] && returned "$1" "$3"
      ;;
    *) measure "$1" ScalingCost "$2" "$3" "$2" "${IDLE:-30}" ;;
  esac || true
  if [ "$2" = partitions ]; then
    # One process removes only a thousand directories a second.
    stop KILL "$1" 1 2 3
    find "$work/data-$1" -mindepth 2 -maxdepth 2 -print0 | xargs -0 -P 64 -n 200 rm -rf
  fi
  drop "$1"
}

part() { # NAME
  local counts count nodes=1 REPLICAS=${REPLICAS:-}
  case $1 in
    members | connections) counts=(500 5000) ;;
    ids) counts=(10000 100000) ;;
    groups) counts=(1000 10000) ;;
    names) counts=(200 2000) ;;
    partitions) counts=(5000 50000) ;;
    log) counts=(3000 30000) ;;
    *) fail "there is no part '$1'" ;;
  esac
  [ -z "${COUNTS:-}" ] || read -ra counts <<<"$COUNTS"
  if [ "$1" = partitions ]; then
    # Kafka keeps a file open for each replica.
    local fit=$((3 * ($(ulimit -Hn) - 1000) / counts[-1]))
    nodes=3 REPLICAS=${REPLICAS:-$((fit > 3 ? 3 : fit < 1 ? 1 : fit))}
    [ "${counts[-1]}" -le 20000 ] || local heap=2g
  fi
  for count in "${counts[@]}"; do repeat scale "$1" "$count"; done
}

prepare
[ $# -gt 0 ] || set -- members ids groups names connections partitions log
for name; do part "$name"; done
report
