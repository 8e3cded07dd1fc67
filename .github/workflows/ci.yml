# Each job runs some steps of .ci/run, which installs what they need. CiStepsTest checks that no step is missing here.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        steps:
          - verify lint tutorial-lint api
          - slow-tests simulation latest-release compatibility
          - faults faults-etcd faults-elastic faults-fence faults-directory etcd etcd-clients
          - hibernate jpa-caches sales jdbc-peers control-plane
          - samples quickstart tutorial
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the earlier releases are built from the history
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: sudo --preserve-env env "PATH=$PATH" .ci/run ${{ matrix.steps }}
