#!/usr/bin/env bash
# Measures TLS, authentication, ACLs and encrypted topics on one node of each system. See README.md.
set -euo pipefail
# shellcheck source=bench/node.sh
. "$(dirname "$0")/node.sh"
out=$work/secure.jsonl
parts=${*:-tls connections rules silent rest}
rounds=${ROUNDS:-3}
keys=$work/keys
password=secret

# The ports of the listeners for each protocol, after that of the plain one.
declare -A offset=([PLAINTEXT]=0 [SSL]=2 [SASL_SSL]=3 [SASL_PLAINTEXT]=4)
secure() { echo "127.0.0.1:$((port[$1] + offset[$2]))"; } # SYSTEM PROTOCOL

more() { # SYSTEM
  local protocol listeners
  listeners="PLAINTEXT://$(address "$1"),CONTROLLER://127.0.0.1:$((port[$1] + 1))"
  for protocol in SSL SASL_SSL SASL_PLAINTEXT; do
    listeners+=",$protocol://$(secure "$1" $protocol)"
    [ $protocol = SSL ] ||
      echo "listener.name.${protocol,,}.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;"
  done
  cat <<P
listeners=$listeners
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL,SASL_PLAINTEXT:SASL_PLAINTEXT
ssl.keystore.type=PKCS12
ssl.keystore.location=$keys/node
ssl.keystore.password=$password
sasl.enabled.mechanisms=SCRAM-SHA-512
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:ANONYMOUS
socket.listen.backlog.size=4096
log.cleaner.backoff.ms=100
P
  [ "$1" = kafka ] || echo "milena.encryption.key-file=$keys/topics"
}

make_keys() {
  mkdir -p "$keys"
  rm -f "$keys"/*
  keytool -genkeypair -alias node -keyalg RSA -keysize 2048 -dname CN=node -ext san=ip:127.0.0.1 -validity 30 \
    -storetype PKCS12 -keystore "$keys/node" -storepass $password 2>/dev/null
  keytool -exportcert -alias node -keystore "$keys/node" -storepass $password -file "$keys/node.crt" 2>/dev/null
  keytool -importcert -noprompt -alias node -file "$keys/node.crt" -storetype PKCS12 -keystore "$keys/trusted" \
    -storepass $password 2>/dev/null
  (umask 077 && echo "bench = $(head -c 32 /dev/urandom | base64)" >"$keys/topics")
  for protocol in "${!offset[@]}"; do
    cat >"$keys/$protocol.properties" <<P
security.protocol=$protocol
ssl.truststore.type=PKCS12
ssl.truststore.location=$keys/trusted
ssl.truststore.password=$password
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="ann" password="$password";
P
  done
}

count() { if [ "$1" = 100 ]; then echo "${N100:-2000000}"; else echo "${N1K:-400000}"; fi; } # BYTES

produce() { # SYSTEM PROTOCOL TOPIC ROW
  local bytes=1024 before after line rate n
  n=$(count "$bytes")
  warm_pages 512
  before=$(cpu "$1")
  line=$(tool ProducerPerformance --bootstrap-server "$(secure "$1" "$2")" --topic "$3" --num-records "$n" \
    --record-size "$bytes" --throughput -1 --reporting-interval 600000 --command-config "$keys/$2.properties" \
    --command-property acks=1 enable.idempotence=false batch.size=262144 linger.ms=20 | tail -1)
  after=$(cpu "$1")
  rate=$(sed -E 's/.* ([0-9.]+) records\/sec.*/\1/' <<<"$line")
  record "$1" "$4" "\"records_per_s\":$rate,\"cpu_s_per_gb\":$(calc "($after - $before) / ($bytes * $n / 1e9)")"
}

consume() { # SYSTEM PROTOCOL TOPIC ROW
  local bytes=1024 before after rate n
  n=$(count "$bytes")
  before=$(cpu "$1")
  rate=$(tool ConsumerPerformance --bootstrap-server "$(secure "$1" "$2")" --topic "$3" --num-records "$n" \
    --group "bench-$RANDOM$RANDOM" --timeout 60000 --hide-header --command-config "$keys/$2.properties" |
    tail -1 | awk -F', *' '{print $NF}')
  after=$(cpu "$1")
  record "$1" "$4" "\"records_per_s\":$rate,\"cpu_s_per_gb\":$(calc "($after - $before) / ($bytes * $n / 1e9)")"
}

tls() { # SYSTEM TOPIC
  produce "$1" SSL "$2" "produce 1 KiB over TLS"
  consume "$1" SSL "$2" "consume 1 KiB over TLS"
}

# Each round has a topic of its own, so that the consumer reads what has just been written.
part_tls() {
  local topic=tls$RANDOM warm=${WARM:-2}
  both 1 topics "$(seq -s, -f "$topic-%g" $((warm + rounds)))" 6
  for i in $(seq "$warm"); do WARMING=1 both "$i" tls "$topic-$i"; done
  for i in $(seq "$rounds"); do both "$i" tls "$topic-$((warm + i))"; done
}

connect() { # SYSTEM PROTOCOL ROW
  local before line count=${LOGINS:-1000}
  before=$(cpu "$1")
  line=$(program SecurityLoad connect "$(secure "$1" "$2")" "$keys/trusted" "$2" "$count")
  record "$1" "$3" "$line,\"cpu_ms_per_connection\":$(calc "($(cpu "$1") - $before) * 1000 / $count")"
}
connections() { # SYSTEM
  connect "$1" SSL "new TLS connections"
  connect "$1" SASL_SSL "new TLS connections with a SCRAM login"
}

part_connections() {
  for i in $(seq "${WARM:-1}"); do WARMING=1 both "$i" connections; done
  for i in $(seq "$rounds"); do both "$i" connections; done
}

part_rules() {
  local topic=rules$RANDOM
  both 1 topics $topic 6
  both 1 rules $topic 1
  for i in $(seq "${WARM:-1}"); do WARMING=1 both "$i" produce SASL_PLAINTEXT $topic ""; done
  for i in $(seq "$rounds"); do both "$i" produce SASL_PLAINTEXT $topic "produce 1 KiB with 1 ACL"; done
  both 1 rules $topic "${RULES:-10000}"
  for i in $(seq "$rounds"); do
    both "$i" produce SASL_PLAINTEXT $topic "produce 1 KiB with ${RULES:-10000} ACLs"
  done
}
rules() { program SecurityLoad rules "$(address "$1")" "$2" "$3"; }

silent() { # SYSTEM TOPIC
  local count=${SILENT:-10000}
  record "$1" "latency 1,000/s of 1 KiB, alone" "$(load latency "$(address "$1")" "$2" 1000 1024 "${SECONDS_EACH:-5}" 0)"
  for protocol in SSL SASL_PLAINTEXT; do
    coproc program SecurityLoad silent "$(secure "$1" $protocol)" "$count"
    local holder=$COPROC_PID
    read -r _ <&"${COPROC[0]}"
    record "$1" "latency 1,000/s of 1 KiB, beside $count silent connections to $protocol" \
      "$(load latency "$(address "$1")" "$2" 1000 1024 "${SECONDS_EACH:-5}" 0)"
    echo >&"${COPROC[1]}"
    wait "$holder" || true
  done
}

part_silent() {
  local topic=silent$RANDOM
  ulimit -n "$(ulimit -Hn)"
  both 1 topics $topic 6
  for i in $(seq "$rounds"); do both "$i" silent $topic; done
}

# The systems "encrypted" and "earlier-encrypted" are the nodes of Milena, with topics that name a key.
declare -A node_of=([encrypted]=milena [earlier-encrypted]=earlier)

target() { echo "rest-$1${3:-},$(secure "$1" "${2:-PLAINTEXT}"),${pid[$1]// /,}"; } # SYSTEM [PROTOCOL SUFFIX]
ask() { # COMMAND...: leaves the first line of the client's answer in $answer
  echo "$*" >&"${at_rest[1]}"
  read -r answer <&"${at_rest[0]}"
}
rest_topic() { # SYSTEM SUFFIX PARTITIONS [SETTING=VALUE]
  local key=()
  [[ $1 != *encrypted ]] || key=(milena.encryption.key=bench)
  ask create "$3" "$(target "$1" PLAINTEXT "$2")" "${@:4}" "${key[@]}"
}
rest_produce() { # SYSTEM BYTES BATCHING
  "$here/uncache.py" "$work" rest- # this row gets the pages of the last
  ask produce "$(count "$2")" "$(target "$1")" "$2" "$3"
  record "$1" "rest: produce $2 B, $3 batches" "$answer"
}
rest_consume() { # SYSTEM BYTES PROTOCOL [WORDS]
  ask consume "$(count "$2")" "$(target "$1" "$3")" "$keys/$3.properties"
  record "$1" "rest: consume $2 B${4:-}" "$answer"
}
rest_small() { # SYSTEM
  rest_produce "$1" 100 large
  rest_produce "$1" 100 default
  rest_consume "$1" 100 PLAINTEXT
}
rest_large() { # SYSTEM
  rest_produce "$1" 1024 default
  rest_consume "$1" 1024 PLAINTEXT
  rest_produce "$1" 1024 large
  rest_consume "$1" 1024 SSL " over TLS"
  "$here/uncache.py" "$work" rest-
  rest_consume "$1" 1024 PLAINTEXT " from the disk"
}
rest_latency() { # SYSTEM...
  local system
  ask latency "${SECONDS_EACH:-2}" "$(for system; do target "$system"; done | paste -sd' ')"
  for system; do
    [ "$system" = "$1" ] || read -r answer <&"${at_rest[0]}"
    record "$system" "rest: latency 5,000/s of 1 KiB, linger 0" "$answer"
  done
}
rest_compaction() { # SYSTEM
  rest_topic "$1" -keyed 1 segment.bytes=$(($(count 1024) * 1024 / 16))
  ask compact "$(count 1024)" "$(target "$1" PLAINTEXT -keyed)"
  record "$1" "rest: compaction" "$answer"
}

part_rest() {
  local systems system i answer N100=${N100:-1000000} N1K=${N1K:-100000}
  read -ra systems <<<"${SYSTEMS:-kafka milena}"
  for system in encrypted earlier-encrypted; do
    port[$system]=${port[${node_of[$system]}]} pid[$system]=${pid[${node_of[$system]}]}
    [ -z "${pid[$system]}" ] || systems+=("$system")
  done
  if [ -n "${PROXY:-}" ]; then
    start_proxy
    systems+=(proxy)
  fi
  local SYSTEMS=${systems[*]}
  coproc at_rest { LIMIT=3600 program EncryptedTopicLoad; }
  both 1 rest_topic "" 6
  for i in $(seq $((1 - ${WARM:-1})) "$rounds"); do
    local WARMING=""
    [ "$i" -gt 0 ] || WARMING=1
    both "$i" rest_small
    both "$i" rest_large
    rest_latency "${systems[@]}"
  done
  SYSTEMS=${SYSTEMS% proxy} both 1 rest_compaction # the proxy has no part in it
  echo end >&"${at_rest[1]}"
}

# shellcheck source=bench/proxy/proxy.sh
[ -z "${PROXY:-}" ] || . "$here/proxy/proxy.sh"
make_keys
prepare
for system in ${SYSTEMS:-kafka milena}; do
  up "$system"
  program SecurityLoad user "$(address "$system")"
done
for part in $parts; do "part_$part"; done
"$here/report.py" "$out"
