# Runs the same lints and tests as .ci/run, on a pull request and before a release is published.
name: ci
on:
  pull_request:
  workflow_call:
    inputs:
      sweeps: { description: "The size of the long sweeps: sample or full", type: string, default: sample }
permissions: { contents: read }
concurrency: { group: "ci-${{ github.workflow }}-${{ github.ref }}", cancel-in-progress: true }
jobs:
  test:
    name: ${{ matrix.name }}
    # Images are pinned in all workflows, because packages change their names from one to the next.
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.sweeps == 'full' && 180 || 60 }}
    env:
      SWEEPS: ${{ inputs.sweeps || 'sample' }}
    strategy:
      fail-fast: false
      # Together, these are the targets of .ci/run.
      matrix:
        include:
          - { name: lints, targets: lint lint-js lint-scripts }
          - { name: tests, targets: test test-agreement }
          - name: servers
            targets: test-proxies test-alerts test-helm test-compose test-traefik test-cluster
            packages: nginx-light caddy prometheus
          - name: browsers
            targets: page test-web test-e2e test-package
            packages: nginx-light caddy webkit2gtk-driver xvfb
    steps:
      - uses: actions/checkout@v6
      - uses: mamba-org/setup-micromamba@v3
      - uses: Swatinem/rust-cache@v2
        with: { key: "${{ matrix.name }}" }
      - uses: actions/cache@v5
        with:
          path: .tools
          key: tools-${{ matrix.name }}-${{ hashFiles('Makefile', 'Cargo.lock', 'scripts/install.sh') }}
      - if: matrix.packages
        run: sudo apt-get update -qq && sudo apt-get install -qq --no-install-recommends ${{ matrix.packages }}
      - if: matrix.name == 'servers'
        name: Get promtool where it is a package of its own, and allow the network namespace of the Kubernetes tests
        run: |
          command -v promtool || sudo apt-get install -qq promtool
          sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: make ${{ matrix.targets }}
