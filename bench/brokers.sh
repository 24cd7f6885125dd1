#!/usr/bin/env bash
# Measures what a cluster of many brokers costs when idle, and how soon killed brokers are back in
# all ISRs. Usage: brokers.sh [BROKERS]... See README.md.
set -euo pipefail
# shellcheck source=bench/node.sh
. "$(dirname "$0")/node.sh"
heap=320m
rounds=${ROUNDS:-2}
readonly racks=3 partitions_per_broker=10 cluster=NKHvVs2SRnW7cJ8rmpVDdA

# All nodes share one machine, which could not run that many optimizing compilers and G1 collectors.
run_as() {
  _JAVA_OPTIONS="-XX:-UseG1GC -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xms64m" exec "${@:2}"
}

# Node 1 is the controller.
write_settings() { # SYSTEM NODE
  local role=broker listener
  listener=PLAINTEXT://$(endpoint "$1" "$2")
  [ "$2" != 1 ] || role=controller listener=CONTROLLER://$(endpoint "$1" 1 1)
  printf '%s\n' "process.roles=$role" "node.id=$2" "listeners=$listener" "broker.rack=rack-$(($2 % racks))" \
    controller.listener.names=CONTROLLER "controller.quorum.voters=1@$(endpoint "$1" 1 1)" \
    "log.dirs=$work/data-$1/$2" "num.partitions=$partitions" default.replication.factor=3 \
    min.insync.replicas=2 broker.session.timeout.ms=9000 log.cleaner.dedupe.buffer.size=8388608 \
    >"$work/$1-$2.properties"
  [ "$1" = kafka ] || echo broker.heartbeat.interval.ms=1500 >>"$work/$1-$2.properties"
}

format() { # NODE: formatting a Kafka broker writes only this file, and would take a JVM
  if [ "$1" = 1 ]; then
    client kafka.tools.StorageTool format -t $cluster -c "$work/kafka-1.properties" >/dev/null
  else
    mkdir -p "$work/data-kafka/$1"
    printf '%s\n' version=1 "cluster.id=$cluster" "node.id=$1" >"$work/data-kafka/$1/meta.properties"
  fi
}

metadata() { kcat -b "$(endpoint "$1" 2)" -L -m 3 2>/dev/null || true; } # SYSTEM
has_brokers() { [ "$(metadata "$1" | grep -c '^  broker ')" = "$2" ]; }     # SYSTEM COUNT
is_in_sync() { [ "$(metadata "$1" | grep -cE 'isrs: [0-9]+,[0-9]+,[0-9]+')" = "$partitions" ]; }

await() { # COMMAND...
  local began=$SECONDS
  until "$@"; do
    ((SECONDS - began < 300)) || fail "Not within five minutes: $*"
    sleep 0.25
  done
}

write() { # SYSTEM: about 20 records to each partition
  seq -f %g:x $((20 * partitions)) |
    kcat -b "$(endpoint "$1" 2)" -t load -P -K: -X acks=all -X message.timeout.ms=120000 2>>"$work/clients.log"
}

restart() { # SYSTEM ROW NODE...
  stop KILL "$1" "${@:3}"
  await has_brokers "$1" $((brokers - $# + 2))
  local began
  began=$(now)
  launch "$1" "${@:3}"
  await is_in_sync "$1"
  record "$1" "$brokers brokers: $2" "\"ms\":$(($(now) - began))"
}

measure_cluster() { # SYSTEM
  local node before rack
  drop "$1"
  for node in $(seq "$nodes"); do
    write_settings "$1" "$node"
    [ "$1" != kafka ] || format "$node"
  done
  for node in $(seq "$nodes"); do
    launch "$1" "$node"
    [ "$node" = 1 ] || ((node % 2 == 0 && node < nodes)) || await has_brokers "$1" $((node - 1))
  done
  write "$1"
  await is_in_sync "$1"
  sleep 30
  before=$(cpu "$1")
  sleep 30
  record "$1" "$brokers brokers: idle" "\"cores\":$(calc "($(cpu "$1") - $before) / 30")"
  if ((brokers > racks)); then
    for node in $(seq 3 $((2 + rounds))); do restart "$1" "a killed broker is back" "$node"; done
    mapfile -t rack < <(seq $racks $racks "$nodes")
    restart "$1" "a killed rack is back" "${rack[@]}"
    write "$1"
  fi
  drop "$1"
}

prepare
[ $# -gt 0 ] || set -- 3 30
for brokers in "$@"; do
  nodes=$((brokers + 1)) partitions=$((brokers * partitions_per_broker))
  both 1 measure_cluster
done
