name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # test/suites.ts defines these parts.
  part:
    name: ${{ matrix.part }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        part:
          - all:kafka
          - all:comparisons
          - all:connections
          - all:proxies
          - all:sessions
          - all:start-together
          - all:process
          - all:docs
          - all:system
          - all:production
          - all:unit
          - all:browser
          - all:sim
          - release:apache-tests
          - release:migration
          - release:mixed
          - release:replacement
          - release:bench
          - release:timing
          - release:token-expiry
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
        with:
          path: .kafka/libs-*
          key: kafka-${{ matrix.part }}-${{ hashFiles('test/harness/kafka/releases.ts', 'test/harness/kafka/apache-tests/pom.xml') }}
      # The test network needs user namespaces, which Ubuntu restricts.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/run ${{ matrix.part }}

  simulation:
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    strategy:
      fail-fast: false
      matrix:
        file:
          - test/sim/runs/seeds.long.test.ts
          - test/sim/runs/http-seeds.long.test.ts
          - test/sim/runs/mutants.long.test.ts
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci --no-audit --no-fund
      - run: npm test -- sim ${{ matrix.file }}

  # The seeds of the other jobs change only with the commit. These come from the time, so they are new every night.
  new-seeds:
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    strategy:
      fail-fast: false
      matrix:
        world: ["", --http]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci --no-audit --no-fund
      - run: npm run sim -- soak --minutes 60 ${{ matrix.world }}
