#!/usr/bin/env bash
# Plans reassignments for generated clusters, and prints the time and the quality of each plan.
set -euo pipefail
cd "$(dirname "$0")/.."
mvn -q -B test-compile
exec java -Xmx1g -cp target/classes:target/test-classes milena.metadata.placement.GeneratedCluster
