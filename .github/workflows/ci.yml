name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  tests:
    name: .ci/run ${{ matrix.option }}
    strategy:
      fail-fast: false
      matrix:
        option: ["", --all]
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
      - run: .ci/run ${{ matrix.option }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports${{ matrix.option }}
          path: target/*-reports
