#!/usr/bin/env bash
# Runs a fixed version of Maven, for machines that have only a JDK. The first call downloads it
# from Maven Central, or from the repository that MVNW_REPOURL names.
set -euo pipefail

version=3.9.11
sha512=bcfe4fe305c962ace56ac7b5fc7a08b87d5abd8b7e89027ab251069faebee516b0ded8961445d6d91ec1985dfe30f8153268843c89aa392733d1a3ec956c9978

name=apache-maven-$version
cache=${MAVEN_USER_HOME:-$HOME/.m2}/wrapper
if [ ! -d "$cache/$name" ]; then
  url=${MVNW_REPOURL:-https://repo.maven.apache.org/maven2}
  url+=/org/apache/maven/apache-maven/$version/$name-bin.tar.gz
  mkdir -p "$cache"
  download=$(mktemp -d "$cache/download-XXXXXX")
  trap 'rm -rf "$download"' EXIT
  if command -v curl >/dev/null; then curl -fsSL "$url"; else wget -qO- "$url"; fi >"$download/maven.tar.gz"
  sum=$(if command -v sha512sum >/dev/null; then sha512sum; else shasum -a 512; fi <"$download/maven.tar.gz")
  if [ "${sum%% *}" != "$sha512" ]; then
    echo "mvnw: $url has the wrong checksum" >&2
    exit 1
  fi
  tar -xzf "$download/maven.tar.gz" -C "$download"
  # A concurrent call may have finished first.
  mv "$download/$name" "$cache" 2>/dev/null || [ -d "$cache/$name" ]
  rm -rf "$download"
fi
exec "$cache/$name/bin/mvn" "$@"
