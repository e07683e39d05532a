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
        part: [check, test, kafka, browser, docs]
    steps:
      - uses: actions/checkout@v5
        with:
          # The upgrade test builds an earlier revision.
          fetch-depth: 0
      - uses: actions/setup-node@v5
        with:
          node-version: 22
          cache: npm
      - uses: actions/cache@v4
        if: matrix.part != 'check' && matrix.part != 'test'
        with:
          path: .kafka/libs-*
          key: kafka-one-${{ hashFiles('harness/kafka/releases.ts') }}
      - run: .ci/run ${{ matrix.part }}
