# Grades a class with GitHub Actions. Copy it to .github/workflows/ of a private repository that has the submissions in hw1/.
# Students must have no access to that repository: the artifacts hold the grades, and the program with all solutions.
#
# In the repository's settings, under "Secrets and variables", "Actions", add:
#   the variable COURSE        the repository of the course, as OWNER/NAME
#   the secret   COURSE_TOKEN  if that one is private: a token that may read its contents
name: Grade hw1
on: workflow_dispatch

permissions:
  contents: read

env:
  # What to grade; add `--roster FILE` here if there is one. Leave the exercise out if the submitted folders name theirs.
  CLASS: vector-clock --class hw1
  # The merge accepts only results of its own compiler.
  RUSTUP_TOOLCHAIN: 1.100.1

jobs:
  build:
    runs-on: ubuntu-24.04
    steps:
      - name: Check the settings
        if: vars.COURSE == ''
        run: |
          echo "::error::Set the variable COURSE to the repository of the course, as OWNER/NAME."
          exit 1
      - uses: actions/checkout@v7
        with:
          repository: ${{ vars.COURSE }}
          token: ${{ secrets.COURSE_TOKEN || github.token }}
          persist-credentials: false
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
      - run: cargo build --release --locked --package splitbrain
      - uses: actions/upload-artifact@v7
        with:
          name: splitbrain
          path: target/release/splitbrain
          retention-days: 1

  part:
    needs: build
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: splitbrain
          path: ${{ runner.temp }}
      - run: sudo install "$RUNNER_TEMP/splitbrain" /usr/local/bin/
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
      - name: Allow the namespaces of the sandbox profile `full`
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      # Exit code 1 says that some submissions need a decision, which the merge shows.
      - name: Grade
        run: |
          read -ra class <<<"$CLASS"
          splitbrain grade "${class[@]}" --shard "$PART/$PARTS" --gradebook "part-$PART.db" || [ $? = 1 ]
        env:
          PART: ${{ matrix.part }}
          PARTS: ${{ strategy.job-total }}
      - uses: actions/upload-artifact@v7
        with:
          name: part-${{ matrix.part }}
          path: part-${{ matrix.part }}.db

  # It runs no submission, and so needs no sandbox.
  merge:
    needs: part
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: splitbrain
          path: ${{ runner.temp }}
      - run: sudo install "$RUNNER_TEMP/splitbrain" /usr/local/bin/
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
      - uses: actions/download-artifact@v8
        with:
          pattern: part-*
          merge-multiple: true
      - name: Merge
        run: |
          read -ra class <<<"$CLASS"
          for part in part-*.db; do class+=(--results-of "$part"); done
          splitbrain grade "${class[@]}" --gradebook gradebook.db --csv grades.csv --html class.html || [ $? = 1 ]
      - uses: actions/upload-artifact@v7
        with:
          name: grades
          path: |
            gradebook.db
            grades.csv
            class.html
