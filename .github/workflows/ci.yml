name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  tests:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    # .ci/run installs Debian's packages. The chaos and Kubernetes tests create namespaces and mounts.
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - name: Install git, a JDK and Maven
        run: |
          apt-get update -q
          apt-get install -qy --no-install-recommends bzip2 ca-certificates curl git maven openjdk-17-jdk-headless procps
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # for the previous release, and the rotation of the extended tests
      - run: git config --global --add safe.directory '*'
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - uses: actions/cache@v4
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('**/pom.xml') }}
      # A new seed can find an old bug, which must not fail an unrelated change.
      - run: .ci/run ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '--all' || '' }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports
          path: target/clone/target/*-reports
