# Sourced by secure.sh: puts Kroxylicious in front of Kafka's node, with a key from Vault.
# shellcheck shell=bash disable=SC2154,SC2034
port[proxy]=$((port[kafka] + 10))
trap 'stop KILL proxy 1 2; clean_up' EXIT

# Kroxylicious listens on all addresses, so the script restarts in a network namespace that has only loopback.
if [ -z "${ISOLATED:-}" ]; then
  command -v vault >/dev/null || fail "PROXY=1 needs vault on the PATH."
  prepare
  [ -d "$work/proxy" ] || mvn -q -B -f "$here/proxy/pom.xml" dependency:copy-dependencies \
    -DincludeScope=runtime -DoutputDirectory="$work/proxy"
  ISOLATED=1 exec unshare -rn "$0" "$@"
fi
ip link set lo up

gateway() { # PROTOCOL
  local node_port=$((port[proxy] + offset[$1] + 1))
  echo "name: $1, portIdentifiesNode: {bootstrapAddress: '$(secure proxy "$1")', nodeStartPort: $node_port,
    nodeIdRanges: [{name: one, start: 1, end: 1}]}"
}

start_proxy() {
  local vault=127.0.0.1:8200
  HOME=$work vault server -dev -dev-no-store-token -dev-root-token-id="$password" \
    -dev-listen-address=$vault >"$work/vault.log" 2>&1 &
  process[proxy-2]=$!
  disown
  java "-Xmx$heap" -cp "$work/proxy/*" "$here/proxy/Proxy.java" >"$work/proxy.log" 2>&1 <<P &
{defaultFilters: [encrypt],
 filterDefinitions: [{name: encrypt, type: RecordEncryption, config: {unresolvedKeyPolicy: REJECT,
   kms: VaultKmsService, kmsConfig: {vaultTransitEngineUrl: 'http://$vault/v1/transit', vaultToken: {password: $password}},
   selector: TemplateKekSelector, selectorConfig: {template: bench}}}],
 virtualClusters: [{name: kafka, targetCluster: {bootstrapServers: '$(address kafka)'}, gateways: [
   {$(gateway PLAINTEXT)},
   {$(gateway SSL),
    tls: {key: {storeFile: '$keys/node', storeType: PKCS12, storePassword: {password: $password}}}}]}]}
P
  process[proxy-1]=$!
  pid[proxy]="$! ${pid[kafka]}"
  disown
  timeout 30 sh -c "until grep -q 'Root Token' '$work/vault.log'; do sleep 0.1; done"
  export VAULT_ADDR=http://$vault VAULT_TOKEN=$password
  vault secrets enable transit >/dev/null
  vault write -f transit/keys/bench >/dev/null
}
