#!/usr/bin/env bash
# Measures the schema registry and validation at the broker.
# Usage: schemas.sh [start register ids load compatibility validation]. PERCENT=10 scales the sizes.
set -euo pipefail
# shellcheck source=bench/node.sh
. "$(dirname "$0")/node.sh"
percent=${PERCENT:-100}
rest=$(endpoint milena 1 2)

# Only the first node serves the REST API. The listener USERS is for the authenticated reads.
run_as() {
  [[ $1 != 1 || -n ${OFF:-} ]] || set -- "$@" --set "milena.rest.listener=$rest"
  exec "${@:2}"
}
more() {
  echo log.segment.delete.delay.ms=0
  [ -z "${LOGIN:-}" ] || cat <<P
listeners=PLAINTEXT://$(endpoint milena 1),CONTROLLER://$(endpoint milena 1 1),USERS://$(endpoint milena 1 3)
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,USERS:SASL_PLAINTEXT
sasl.enabled.mechanisms=SCRAM-SHA-512
listener.name.users.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
milena.initial-scram-users=SCRAM-SHA-512=[name=ann,password=apple]
P
}
schemas() { # PART SIZE
  up milena
  measure milena SchemaLoad "http://${LOGIN:-}$rest" "$1" $(($2 * percent / 100))
}

part_start() {
  OFF=1 started milena "schemas: start without the registry"
  started milena "schemas: start with the registry"
}
part_register() { nodes=3 schemas register 3000; }
part_ids() {
  schemas ids 200000
  drop milena
  LOGIN=ann:apple@ schemas ids 200000
}
part_load() {
  OFF=1 schemas fill 100000
  stop TERM milena 1
  launch milena 1
  schemas load 100000
}
part_compatibility() { schemas compatibility 100; }
part_validation() { schemas validation 400000; }

prepare
[ $# -gt 0 ] || set -- start register ids load compatibility validation
for part in "$@"; do
  declare -F "part_$part" >/dev/null || fail "Unknown part: $part."
  "part_$part"
  drop milena
done
