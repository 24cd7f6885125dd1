# The benchmark scripts source this file to start, monitor and stop the nodes of each system.
# shellcheck shell=bash
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
home=$(cd "$here/.." && pwd)
sources=$home/src/test/java/milena/bench
work=${BENCH_DIR:-/tmp/milena-bench}
out=$work/$(basename "$0" .sh)-$(date +%Y%m%d-%H%M%S).jsonl
kafka_version=$(sed -n 's|.*<kafka.version>\(.*\)<.*|\1|p' "$here/kafka/pom.xml")
libs=${KAFKA_LIBS:-$work/kafka-$kafka_version}
profiler_version=4.6
profiler=$work/libasyncProfiler.so
heap=${HEAP:-1g}
nodes=${NODES:-1}
rounds=${ROUNDS:-3}
declare -A port=([milena]=${MILENA_PORT:-29092} [kafka]=${KAFKA_PORT:-29192} [zgc]=${ZGC_PORT:-29292}
  [earlier]=${EARLIER_PORT:-29392} [relay]=${RELAY_PORT:-29492})
# The process of each SYSTEM-NODE, and all processes of each SYSTEM with blanks between them.
declare -A process=() pid=([milena]="" [kafka]="" [zgc]="" [earlier]="" [relay]="")
mkdir -p "$work"

# Building and running the brokers and clients.

prepare() {
  if ! ls "$libs"/kafka-storage-*-test-fixtures.jar >/dev/null 2>&1; then
    echo "Fetching Apache Kafka ..."
    mvn -q -B -f "$here/kafka/pom.xml" dependency:copy-dependencies \
      -DincludeScope=runtime -DoutputDirectory="$libs"
  fi
  if [ ! -f "$home/target/milena.jar" ]; then
    echo "Building Milena ..."
    mvn -q -B -f "$home/pom.xml" -DskipTests package
  fi
  if ! cat "$sources"/load/*.java | cmp -s - "$work/classes/sources"; then
    javac -proc:none -cp "$libs/*" -d "$work/classes" "$sources"/load/*.java
    cat "$sources"/load/*.java >"$work/classes/sources"
  fi
  [ -z "${PROFILE:-}" ] || [ -f "$profiler" ] || fetch_profiler
  make_archive milena "$home"
  [ -z "${EARLIER:-}" ] || make_archive earlier "$EARLIER"
}

fetch_profiler() {
  local platform=linux-x64
  [ "$(uname -m)" != aarch64 ] || platform=linux-arm64
  mvn -q -B -f "$here/kafka/pom.xml" dependency:copy \
    -Dartifact=tools.profiler:async-profiler:$profiler_version -DoutputDirectory="$work"
  (cd "$work" && jar xf async-profiler-$profiler_version.jar $platform && mv $platform/*.so "$profiler")
}

# The first node of a build makes the class-data archive. No measured node should do that, or lack it.
make_archive() { # SYSTEM CHECKOUT
  local nodes=1 REPLICAS=1 sum
  sum=$(cksum <"$2/target/milena.jar")
  for _ in $(seq 300); do
    if compgen -G "$2/target/milena-*-${sum%% *}.jsa" >/dev/null; then
      drop "$1"
      return
    fi
    up "$1"
    sleep 0.5
  done
  fail "$2 has made no class-data archive, see $work/$1-1.log"
}

fail() { echo "$1" >&2 && exit 1; }

client() { # CLASS ARGS...: runs a client JVM
  timeout --foreground -k 5 "${LIMIT:-300}" java -Xmx512m -Dlog4j2.configurationFile="$here/kafka/log4j2.properties" \
    -cp "$work/classes:$libs/*" "$@" 2>>"$work/clients.log" || {
    echo "${*:1:2} has failed, see $work/clients.log" >&2
    return 1
  }
}
tool() { client "org.apache.kafka.tools.$1" "${@:2}"; }
program() { client "milena.bench.load.$1" "${@:2}"; }
load() { program ClientLatency "$@"; }
topics() { load topics "$(address "$1")" "${@:2}"; } # SYSTEM NAMES PARTITIONS [SETTING=VALUE]

start_clients() { # CLASS: one JVM for all rounds, which answers each line of its input
  rm -f "$work/rounds"
  mkfifo "$work/rounds"
  exec {from_clients}< <(LIMIT=1d program "$1" <"$work/rounds")
  exec {to_clients}>"$work/rounds"
}
tell_clients() { echo "$1" >&"$to_clients"; }
clients_answer() { timeout "$1" grep -m1 -E '^("|[1-3]$)' <&"$from_clients"; } # SECONDS

# For half a minute, new files and heaps get pages that the host of a virtual machine has mapped.
warm_pages() { # [MIB that are about to be written]
  free_pages
  read -r pages < <(exec "$here/pages.py" $((${1:-512} + 640)))
}
free_pages() {
  # It may have ended, and another process may have its id.
  ! grep -qs pages.py "/proc/${pages:-0}/cmdline" || kill "$pages" 2>/dev/null || true
}

# Figures.

total() { # SYSTEM FILE PROGRAM: what awk adds up in "sum" over this file of each process
  local p
  for p in ${pid[$1]}; do cat "/proc/$p/$2"; done | awk -v hz="$(getconf CLK_TCK)" "$3 END {print sum}"
}
cpu() { total "$1" stat "{sub(/.*\) /, \"\"); sum += (\$12 + \$13) / hz}"; }
rss() { total "$1" status "/^VmRSS/ {sum += int(\$2 / 1024)}"; }
calc() { awk "BEGIN {printf \"%.4g\", $1}"; }
now() { date +%s%3N; }

keep() { # adds the lines of JSON that it reads to the results
  local prefix="" line
  [ "$nodes" != 3 ] || prefix="three nodes: "
  while read -r line; do
    [ -n "${WARMING:-}" ] || echo "${line/\"row\":\"/\"at\":\"$(date +%H%M%S)\",\"row\":\"$prefix}" | tee -a "$out"
  done
}
record() { # SYSTEM ROW FIELDS
  [[ $3 = \"* ]] || fail "$1 has no result for: $2"
  echo "{\"system\":\"$1\",\"row\":\"$2\",$3}" | keep
}
measure() { program "$2" "$1" "$(address "$1")" "${pid[$1]}" "${@:3}" | keep; } # SYSTEM CLASS ARGS...

describe_run() { # [NAME VALUE]...
  nodes=1 record all setup "$(printf '"%s":"%s",' build "$("$home/bin/milena" version | sed -n 1p)" kafka "$kafka_version" \
    java "$(java --version | sed -n 1p)" date "$(date +%F)" cores "$(nproc)" heap "$heap" \
    memory_gib "$(awk '/^MemTotal/ {print int($2 / 2^20)}' /proc/meminfo)" "$@")\"rounds\":$rounds"
}

report() { # THE SCRIPT'S ARGUMENTS: without any, the run is complete and goes onto the page
  "$here/report.py" "$out"
  [ $# -gt 0 ] || "$here/report.py" "$out" "$(basename "$0" .sh)"
}

both() { # ROUND FUNCTION ARGS...: for each system in turn, the first one changing from round to round
  local order=${SYSTEMS:-kafka milena} system
  [ $(($1 % 2)) = 1 ] || order=$(tr ' ' '\n' <<<"$order" | tac)
  for system in $order; do "$2" "$system" "${@:3}"; done
}
repeat() { # FUNCTION ARGS...: the same in each round
  local round
  for round in $(seq "$rounds"); do both "$round" "$@"; done
}

# Brokers. A script may replace the first two functions.

more() { :; }              # SYSTEM NODE: more of its settings, one a line, which replace those of the same name
run_as() { exec "${@:2}"; } # NODE COMMAND...

endpoint() { echo "127.0.0.1:$((port[$1] + 10 * ($2 - 1) + ${3:-0}))"; } # SYSTEM NODE [1 for the controller's]
address() { # SYSTEM
  local node
  for node in $(seq "$nodes"); do endpoint "$1" "$node"; done | paste -sd,
}

settings() { # SYSTEM NODE
  local node replicas=${REPLICAS:-$nodes}
  cat <<P
process.roles=broker,controller
node.id=$2
controller.quorum.voters=$(for node in $(seq "$nodes"); do echo "$node@$(endpoint "$1" "$node" 1)"; done | paste -sd,)
listeners=PLAINTEXT://$(endpoint "$1" "$2"),CONTROLLER://$(endpoint "$1" "$2" 1)
controller.listener.names=CONTROLLER
log.dirs=$work/data-$1/$2
group.initial.rebalance.delay.ms=0
default.replication.factor=$replicas
min.insync.replicas=$((replicas > 1 ? 2 : 1))
offsets.topic.replication.factor=$nodes
transaction.state.log.replication.factor=$nodes
transaction.state.log.min.isr=$((nodes / 2 + 1))
share.coordinator.state.topic.replication.factor=$nodes
share.coordinator.state.topic.min.isr=$((nodes / 2 + 1))
P
  more "$1" "$2"
}

make_keys() { # FILE: a key store, and the settings of its clients in FILE.properties
  rm -f "$1"
  keytool -genkeypair -keyalg RSA -dname CN=node -ext san=ip:127.0.0.1 -keystore "$1" -storepass secret 2>/dev/null
  printf '%s\n' security.protocol=SSL "ssl.truststore.location=$1" ssl.truststore.password=secret >"$1.properties"
}

tls_listener() { # SYSTEM KEY-STORE: the settings of a single node with TLS on its third port
  echo "listeners=PLAINTEXT://$(endpoint "$1" 1),CONTROLLER://$(endpoint "$1" 1 1),SSL://$(endpoint "$1" 1 2)"
  echo "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL"
  printf '%s\n' "ssl.keystore.location=$2" ssl.keystore.password=secret
}

wipe() { # SYSTEM: gives its nodes their settings and empty directories
  local node config formatted
  rm -rf "$work/data-$1"
  mkdir -p "$work/data-$1"
  for node in $(seq "$nodes"); do
    config=$work/$1-$node.properties
    settings "$1" "$node" | tac | awk -F= '!seen[$1]++' >"$config"
    [ "$1" = kafka ] || continue
    # A copy is faster than the JVM that formats.
    formatted=$work/formatted-$kafka_version-$(grep -E '^(node.id|process.roles|min.insync|log.dirs)' "$config" | cksum | cut -d' ' -f1)
    if [ -d "$formatted" ]; then
      cp -r "$formatted" "$work/data-kafka/$node"
    else
      client kafka.tools.StorageTool format -t NKHvVs2SRnW7cJ8rmpVDdA -c "$config" >/dev/null
      cp -r "$work/data-kafka/$node" "$formatted"
    fi
  done
}

launch() { # SYSTEM NODE...
  local node config command options
  for node in "${@:2}"; do
    config=$work/$1-$node.properties options=${MILENA_OPTS:-}
    if [ -n "${PROFILE:-}" ]; then
      mkdir -p "$work/flames"
      options+=" -agentpath:$profiler=start,event=cpu,interval=2ms,loop=10s,file=$work/flames/%t-node$node.html"
    fi
    case $1 in
      milena | zgc) command=(env "MILENA_HEAP=$heap" "MILENA_OPTS=$options" "$home/bin/milena" start --config "$config") ;;
      earlier) command=(env "MILENA_HEAP=$heap" "$EARLIER/bin/milena" start --config "$config") ;;
      relay) command=("$work/relay" "$work/data-relay/$node" $((port[relay] + 10 * (node - 1)))
        $((port[relay] + 10 * (node % 3))) $((port[relay] + 10 * ((node + 1) % 3)))) ;;
      # As bin/kafka-server-start.sh runs it.
      kafka) command=(java "-Xmx$heap" "-Xms$heap" -server -XX:+UseG1GC -XX:MaxGCPauseMillis=20
        -XX:InitiatingHeapOccupancyPercent=35 -XX:+ExplicitGCInvokesConcurrent -Djava.awt.headless=true
        "-Dlog4j2.configurationFile=$here/kafka/log4j2.properties" -cp "$libs/*" kafka.Kafka "$config") ;;
    esac
    run_as "$node" "${command[@]}" >>"$work/$1-$node.log" 2>&1 </dev/null &
    process[$1-$node]=$!
    disown
  done
  pid[$1]=$(for node in $(seq "$nodes"); do echo "${process[$1-$node]:-}"; done | paste -sd' ')
}

stop() { # SIGNAL SYSTEM NODE...: returns when they have ended
  local node
  for node in "${@:3}"; do kill "-$1" "${process[$2-$node]:-}" 2>/dev/null || true; done
  for node in "${@:3}"; do
    while kill -0 "${process[$2-$node]:-}" 2>/dev/null; do sleep 0.05; done
    unset "process[$2-$node]"
  done
}

drop() { # SYSTEM: its processes and its data
  # The profiler writes its last graph when the JVM shuts down cleanly.
  [[ -z ${PROFILE:-} || $1 != milena ]] || stop TERM "$1" 1 2 3
  local all
  mapfile -t all < <(seq $((nodes > 3 ? nodes : 3)))
  stop KILL "$1" "${all[@]}"
  pid[$1]=""
  rm -rf "$work/data-$1"
}
clean_up() {
  drop milena; drop kafka; drop zgc; drop earlier; drop relay
  free_pages
}
trap clean_up EXIT
trap 'exit 1' INT TERM

up() { # SYSTEM: unless it runs. Leaves the figures of its start in $start.
  [ -z "${pid[$1]}" ] || return 0
  local all began
  mapfile -t all < <(seq "$nodes")
  wipe "$1"
  began=$(now)
  launch "$1" "${all[@]}"
  if [ -n "${FIRST_PID:-}" ]; then
    echo "$(address "$1") $began ${process[$1-1]}" >&"${FIRST[1]}"
    read -r start <&"${FIRST[0]}"
  else
    start=$(program StartupTime <<<"$(address "$1") $began ${process[$1-1]}")
  fi
}

# The start of a client's JVM takes half as much CPU time as a node's, from the same cores.
with_warm_client() { # COMMAND...: one client measures all its starts, after one that doesn't count
  local system=${SYSTEMS:-milena} input first
  coproc FIRST { LIMIT=3600 program StartupTime; }
  input=${FIRST[1]} first=$FIRST_PID
  drop "${system##* }"
  nodes=1 REPLICAS=1 up "${system##* }"
  drop "${system##* }"
  "$@"
  exec {input}>&-
  wait "$first"
}

# Rows of one node and of three.

started() { # SYSTEM ROW
  drop "$1"
  up "$1"
  start+=",\"cpu_s\":$(cpu "$1")"
  sleep 3
  record "$1" "$2" "$start,\"rss_mib\":$(rss "$1")"
}
start_alone() { started "$1" start; drop "$1"; }

fail_over() { # SYSTEM FAULT: launches the killed node again
  local fields
  fields=$(program FailoverTime "$(address "$1")" "${pid[$1]}" "$2")
  record "$1" "$2" "$fields"
  stop KILL "$1" "${fields##*:}"
  launch "$1" "${fields##*:}"
}

idle() { # SYSTEM ROW
  local before seconds=${IDLE:-30}
  sleep $((seconds / 3))
  before=$(cpu "$1")
  sleep "$seconds"
  record "$1" "$2" "\"rss_mib\":$(rss "$1"),\"cpu_s_per_min\":$(calc "($(cpu "$1") - $before) * 60 / $seconds")"
}
