#!/usr/bin/env bash
# Prepares the image in which submissions are graded: compilers, the grader, and all libraries of the
# exercise. Gradescope runs it once, with a network.
set -euo pipefail
base=${AUTOGRADER:-/autograder}
chmod 700 "$base"
cd "$base/source/course"
. ../settings.sh
export CARGO_HOME=${CARGO_HOME:-~/.cargo}
export PATH=$CARGO_HOME/bin:$PATH

# The Kafka client is built with make, and its configure script requires a C++ compiler.
for tool in cc g++ make curl; do
    if ! command -v "$tool" >/dev/null; then
        apt-get update
        DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
            gcc g++ libc6-dev make curl ca-certificates
        break
    fi
done

needed=$(sed -n 's/^rust-version = "\(.*\)".*/\1/p' Cargo.toml)
found=$(rustc --version 2>/dev/null | cut -d' ' -f2) || found=0
if [ "$(printf '%s\n' "${needed:-1}" "$found" | sort --version-sort | head -n 1)" != "${needed:-1}" ]; then
    # In root's home, the toolchain would have to be copied for the submission's user.
    [ "$EUID" != 0 ] || export RUSTUP_HOME=${RUSTUP_HOME:-/opt/rustup}
    curl --proto '=https' --tlsv1.2 --silent --show-error --fail --retry 3 https://sh.rustup.rs |
        sh -s -- -y --no-modify-path --profile minimal --default-toolchain "$rust"
fi

# run_autograder starts with another environment, and must use this very toolchain: any other would
# build the libraries again.
sysroot=$(rustc --print sysroot)
printf 'export CARGO_HOME=%q PATH=%q\n' "$CARGO_HOME" "$sysroot/bin:$PATH" >../toolchain.sh

# Huge pages spare the compiler most of its page faults.
CARGO_INCREMENTAL=0 CARGO_PROFILE_DEV_DEBUG=false MALLOC_CONF=thp:always,metadata_thp:always,narenas:1 \
    cargo build --quiet --locked --target-dir target --package "$program" --no-default-features

# Grading the reference builds the exercise's libraries, and fails unless it gets full points. It uses the
# profile that run_autograder tries last, since submissions may be graded on another machine than this one.
sandbox=contained
[ "$EUID" != 0 ] || sandbox=unprivileged
"target/debug/$program" grade "$exercise" "${options[@]}" --sandbox "$sandbox"
