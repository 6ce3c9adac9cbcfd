# The slow checks, and those that need other systems. Start this workflow by hand before a release.
#
# A run every night would use up the free minutes of a private repository. There, each job skips the schedule unless the
# repository variable RUN_NIGHTLY is `true`.
name: Nightly

on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    if: github.event_name != 'schedule' || github.event.repository.visibility == 'public' || vars.RUN_NIGHTLY == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
        with:
          install: build tests
          cache: nightly
      - run: .ci/nightly
        env:
          # This leaves 20 minutes of the job's limit for preparing the runner and for reporting a step that hangs.
          TIER_SECONDS: 20400

  # Without a cache, as on a learner's machine. A learner who installs Rust today gets `stable`.
  learner:
    if: github.event_name != 'schedule' || github.event.repository.visibility == 'public' || vars.RUN_NIGHTLY == 'true'
    name: learner on ${{ matrix.system }} with Rust ${{ matrix.rust }}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-24.04, macos-15, windows-2025]
        rust: [1.100.1, stable]
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: |
          rustup toolchain install ${{ matrix.rust }} --profile minimal --no-self-update
          rustup default ${{ matrix.rust }}
      - run: .ci/learner
      - if: runner.os != 'Linux'
        name: Build the course's own tests
        # The two excluded packages use the Kafka client, which does not build on Windows.
        run: cargo test --locked --no-run --workspace --exclude message-queues --exclude real-peers
