name: Prepare the runner
description: Installs Rust and the programs that a job needs, and lets the grader confine submissions.

inputs:
  install:
    description: The arguments of .ci/install
    default: build
  cache:
    description: The name of this job's cache of crates and compiled libraries
    default: default

runs:
  using: composite
  steps:
    # A fixed version, because a newer clippy has new lints.
    - shell: bash
      run: |
        rustup toolchain install 1.100.1 --profile minimal --component clippy,rustfmt
        rustup default 1.100.1
    # Cargo compiles the project's own packages again, since the checkout is newer than the cache.
    - uses: actions/cache@v6
      with:
        key: ${{ runner.os }}-${{ inputs.cache }}-1.100.1-${{ hashFiles('Cargo.lock', 'Cargo.toml') }}
        path: |
          ~/.cargo/registry/cache
          ~/.cargo/registry/index
          target/*/build
          target/grader/deps
          target/unlinked/debug
    # Ubuntu restricts user namespaces, which the sandbox's profile `full` needs.
    - shell: bash
      run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
    - if: inputs.install != 'build'
      uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
    - if: inputs.install != 'build'
      uses: actions/setup-node@v7
      with:
        node-version: 26
    - shell: bash
      env:
        PURPOSES: ${{ inputs.install }}
      run: xargs .ci/install <<<"$PURPOSES"
