#!/usr/bin/env bash
exec "$(dirname "$(readlink -f "$0")")/milena" kafka-tool org.apache.kafka.tools.ConfigCommand "$@"
