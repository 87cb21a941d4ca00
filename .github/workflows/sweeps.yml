# Runs every test with the full sweeps. It is started by hand, because .ci/run only takes a sample, and a case that
# has never run must not block a pull request or a release.
name: sweeps
on: workflow_dispatch
permissions: { contents: read }
jobs:
  test:
    uses: ./.github/workflows/ci.yml
    with: { sweeps: full }
