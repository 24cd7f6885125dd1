#!/usr/bin/env bash
daemon=
if [ "${1-}" = -daemon ]; then
  daemon=$1
  shift
fi
if [ $# = 0 ]; then
  echo "Usage: $0 [-daemon] connect-distributed.properties" >&2
  exit 1
fi
exec "$(dirname "$(readlink -f "$0")")/kafka-run-class.sh" ${daemon:+"$daemon"} -name connectDistributed \
  org.apache.kafka.connect.cli.ConnectDistributed "$@"
