# The steps of .ci/run side by side, and the checks that need other toolchains or systems.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    name: ${{ matrix.script }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        include:
          - { script: lints, install: build lints }
          - { script: released, install: build }
          - { script: tests, install: build tests }
          - { script: oldest, install: build }
          - { script: targets, install: build }
    steps:
      - uses: actions/checkout@v5
        with:
          # `.ci/released` reads a release from the history if its program is not committed yet.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/prepare
        with:
          install: ${{ matrix.install }}
          cache: ${{ matrix.script }}
      - run: .ci/${{ matrix.script }}

  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4, 5, 6]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
        with:
          cache: verify-${{ matrix.part }}
      - name: Verify this part of the exercises
        shell: bash
        env:
          PART: ${{ matrix.part }}/${{ strategy.job-total }}
        run: jq -r '.exercises[].crate' spec/course.json | split --number "r/$PART" | xargs .ci/laws

  # Without a cache, as on a learner's machine.
  learner:
    name: learner on ${{ matrix.system }}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-24.04, macos-15, windows-2025]
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: |
          rustup toolchain install 1.95.0 --profile minimal --no-self-update
          rustup default 1.95.0
      - run: .ci/learner
      - if: runner.os != 'Linux'
        name: Build the course's own tests
        # The two excluded packages use the Kafka client, which does not build on Windows.
        run: cargo test --locked --no-run --workspace --exclude message-queues --exclude real-peers

  # The one check for a branch's protection rule. A job that was skipped or cancelled fails it.
  passed:
    if: always()
    needs: [check, verify, learner]
    runs-on: ubuntu-24.04
    steps:
      - env:
          RESULTS: ${{ join(needs.*.result, ' ') }}
        run: test "$RESULTS" = "success success success"
