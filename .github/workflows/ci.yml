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
  part:
    name: ${{ matrix.part }}
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        part: [check, kafka, browser, docs, production]
    steps:
      - uses: actions/checkout@v7
        with:
          # The upgrade test builds an earlier revision.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - uses: ./.github/actions/setup-java
      - uses: actions/cache@v6
        if: matrix.part != 'check'
        with:
          path: .kafka/libs-*
          key: kafka-one-${{ hashFiles('test/harness/kafka/releases.ts') }}
      - run: .ci/run ${{ matrix.part }}

  test:
    name: test (${{ matrix.os }})
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-15]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci --no-audit --no-fund
      - run: npm test
      - run: npm test -- unit sim process --skip-quick
      # The test of a full disk needs user namespaces, which Ubuntu restricts.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
        if: runner.os == 'Linux'
      - run: npm test -- system
        if: runner.os == 'Linux'
