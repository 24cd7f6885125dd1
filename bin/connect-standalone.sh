#!/usr/bin/env bash
daemon=
if [ "${1-}" = -daemon ]; then
  daemon=$1
  shift
fi
if [ $# = 0 ]; then
  echo "Usage: $0 [-daemon] connect-standalone.properties [connector.properties]..." >&2
  exit 1
fi
exec "$(dirname "$(readlink -f "$0")")/kafka-run-class.sh" ${daemon:+"$daemon"} -name connectStandalone \
  org.apache.kafka.connect.cli.ConnectStandalone "$@"
