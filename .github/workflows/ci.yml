# The checks that every change must pass. The slow ones are in nightly.yml.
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
  # A branch's protection rule refers to this job by its name.
  passed:
    runs-on: ubuntu-24.04
    timeout-minutes: 110
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
        with:
          install: build lints
          cache: run
      - run: .ci/run
        env:
          # This leaves 20 minutes of the job's limit for preparing the runner and for reporting a step that hangs.
          TIER_SECONDS: 5400
