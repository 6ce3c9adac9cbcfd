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
      - id: key
        run: echo "prefix=check-$(rustc --version | cut -d ' ' -f 2)-$SOURCES-" >>"$GITHUB_OUTPUT"
        env:
          SOURCES: ${{ hashFiles('Cargo.lock', 'Cargo.toml', '.cargo/config.toml', 'tools/**') }}
      - id: cache
        uses: actions/cache/restore@v6
        with:
          key: ${{ steps.key.outputs.prefix }}
          restore-keys: ${{ steps.key.outputs.prefix }}
          path: |
            ~/.cargo/registry/cache
            ~/.cargo/registry/index
            target/debug
      # Cargo would rebuild the tools, because a checkout is newer than the cache. The key shows that they are unchanged.
      - run: find tools -exec touch --date 2000-01-01 {} +
      - run: cargo xtask check --github
      # The build is saved even if a test fails, but only if it has packages that the cache lacks.
      - id: built
        if: ${{ !cancelled() }}
        run: echo "key=$PREFIX$(find target/debug/build -maxdepth 1 | sort | cksum | cut -d ' ' -f 1)" >>"$GITHUB_OUTPUT"
        env:
          PREFIX: ${{ steps.key.outputs.prefix }}
      - if: ${{ !cancelled() && steps.built.outputs.key != steps.cache.outputs.cache-matched-key }}
        uses: actions/cache/save@v6
        with:
          key: ${{ steps.built.outputs.key }}
          path: |
            ~/.cargo/registry/cache
            ~/.cargo/registry/index
            target/debug
