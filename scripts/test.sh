#!/usr/bin/env bash
# Runs what `cargo test` runs, but two test programs at a time: one of the crates', and one of the command line's and
# the site's. Those often wait for a process or a timeout, which would leave a core idle.
set -euo pipefail

# The default members. tests/tidy/dependencies.rs checks that neither group makes cargo compile anything again.
read -ra crates <<<"$(sed -En '/tools.(cli|dev|site)/d; s|^    "crates/[a-z]+/([a-z-]+)",$|--package=ringside-\1|p' Cargo.toml | xargs)"

run_tests() {
  cargo test --locked --no-fail-fast "$@" -- --quiet </dev/null
}

announce() {
  printf '\n==> %s (%d:%02d so far)\n' "$1" $((SECONDS / 60)) $((SECONDS % 60))
}

announce 'Step 1 of 3: compiling'
cargo test --locked --no-run

announce 'Step 2 of 3: testing the crates'
# The pipe holds back one group's output until the other is done.
run_tests --package=ringside --package=ringside-cli --package=ringside-dev --package=ringside-site 2>&1 | {
  status=0
  run_tests "${crates[@]}" || status=$?
  announce 'Step 3 of 3: testing the command line and the site'
  cat
  if ((status != 0)); then
    echo 'Tests of the crates failed: see the end of step 2.' >&2
  fi
  ((status == 0))
}
echo 'All tests passed.'
