#!/usr/bin/env bash
# Runs a class with Apache Kafka's libraries, with the options of Kafka's script.
set -euo pipefail

home=$(dirname "$(dirname "$(readlink -f "$0")")")
daemon=
name=kafka
while [ $# -gt 0 ]; do
  case $1 in
    -daemon) daemon=$1 ;;
    -loggc) ;; # KAFKA_GC_LOG_OPTS asks for that log
    -name)
      shift
      name=${1-}
      ;;
    *) break ;;
  esac
  shift || :
done
if [ $# = 0 ]; then
  echo "Usage: $0 [-daemon] [-name NAME] CLASS [ARGUMENT]..." >&2
  exit 1
fi

# Kafka's broker is among the libraries, but must never open a node's data.
[ "$1" != kafka.Kafka ] || exec "$home/bin/kafka-server-start.sh" ${daemon:+"$daemon"} "${@:2}"

[ -n "$daemon" ] || exec "$home/bin/milena" kafka-tool "$@"
logs=${LOG_DIR:-$home/logs}
mkdir -p "$logs"
nohup "$home/bin/milena" kafka-tool "$@" >"$logs/$name.out" 2>&1 </dev/null &
