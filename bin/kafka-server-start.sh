#!/usr/bin/env bash
# Starts a node with the options and variables of Apache Kafka's script.
set -euo pipefail

usage="Usage: $0 [-daemon] server.properties [--override name=value]..."
refuse() {
  echo "$usage" >&2
  exit 1
}

home=$(dirname "$(dirname "$(readlink -f "$0")")")
for option; do
  case $option in
    -h | --help)
      echo "$usage"
      exit
      ;;
    # Scripts ask in order to know what the broker can do, so Kafka's version is the answer.
    --version) exec "$home/bin/kafka-topics.sh" --version ;;
  esac
done

daemon=
if [ "${1-}" = -daemon ]; then
  daemon=1
  shift
fi
case ${1--} in -*) refuse ;; esac
# kafka-server-stop.sh looks into this file, so its path must be absolute.
start=("$home/bin/milena" start --config "$(readlink -f "$1" || echo "$1")")
shift
while [ $# -gt 0 ]; do
  case $1 in
    --override=*) start+=(--set "${1#*=}") ;;
    --override)
      shift
      [ $# -gt 0 ] || refuse
      start+=(--set "$1")
      ;;
    *) refuse ;;
  esac
  shift
done

# Here the heap's options are meant for the node, so they win over MILENA_HEAP.
export KAFKA_OPTS="${KAFKA_HEAP_OPTS-} ${KAFKA_OPTS-}" KAFKA_HEAP_OPTS=
# Scripts and Testcontainers wait for one of these lines of Kafka's log.
export MILENA_READY_LINE="${MILENA_READY_LINE:-Transitioning from RECOVERY to RUNNING}
Kafka Server started"
[ -n "$daemon" ] || exec "${start[@]}"
logs=${LOG_DIR:-$home/logs}
mkdir -p "$logs"
nohup "${start[@]}" >"$logs/kafkaServer.out" 2>&1 </dev/null &
