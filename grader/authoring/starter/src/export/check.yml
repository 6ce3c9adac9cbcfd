# Runs `cargo xtask check` on every exercise that you have started, and marks the failures in your code.
# It uses only the public tests, so it does not decide your grade.
name: Check
on: push

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }} ${{ github.ref }}
  cancel-in-progress: true

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: cargo xtask check --github
