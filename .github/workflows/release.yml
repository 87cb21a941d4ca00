# Builds and publishes a release when its tag is pushed. Started by hand, it is a dry run that publishes nothing.
# docs/dev/releasing.md lists the optional secrets.
name: release
on:
  push: { tags: ["v[0-9]+.[0-9]+.[0-9]+"] }
  workflow_dispatch:
permissions: { contents: read }
defaults:
  run: { shell: bash }
env:
  REPOSITORY: ${{ github.server_url }}/${{ github.repository }}
  DIST_INSTALLER: https://github.com/axodotdev/cargo-dist/releases/download/v0.34.0/cargo-dist-installer.sh
jobs:
  version:
    runs-on: ubuntu-24.04
    outputs:
      tag: ${{ steps.version.outputs.tag }}
    steps:
      - uses: actions/checkout@v6
      - id: version
        name: Compare the version with the tag and the changelog
        run: |
          tag=v$(sed -n '/^version = /{s/.*"\(.*\)"/\1/p;q;}' Cargo.toml)
          if [ "$GITHUB_REF_TYPE" = tag ] && [ "$GITHUB_REF_NAME" != "$tag" ]; then
            echo "::error::The version in Cargo.toml needs the tag $tag."
            exit 1
          fi
          TAG=$tag .github/release/notes.sh >> "$GITHUB_STEP_SUMMARY"
          echo "tag=$tag" >> "$GITHUB_OUTPUT"

  test:
    needs: version
    uses: ./.github/workflows/ci.yml

  site:
    needs: version
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v6
      - run: make site-archive package
        env:
          ADDRESS: ${{ vars.ADDRESS }}
      - uses: actions/upload-artifact@v7
        with:
          name: site
          overwrite: true
          path: |
            target/release/ringside-site.tar.gz
            target/release/ringside-figure.tgz

  binary:
    needs: [version, site]
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        include:
          - { target: aarch64-apple-darwin, runner: macos-15 }
          - { target: x86_64-apple-darwin, runner: macos-15 }
          - { target: aarch64-unknown-linux-musl, runner: ubuntu-24.04-arm }
          - { target: x86_64-unknown-linux-musl, runner: ubuntu-24.04 }
          - { target: x86_64-pc-windows-msvc, runner: windows-2025 }
    runs-on: ${{ matrix.runner }}
    env:
      TAG: ${{ needs.version.outputs.tag }}
      TARGET: ${{ matrix.target }}
      RINGSIDE_SITE: target/site/ringside-site.tar.gz
    steps:
      - run: git config --global core.autocrlf false && git config --global core.longpaths true
      - uses: actions/checkout@v6
      - uses: actions/download-artifact@v8
        with: { name: site, path: target/site }
      - if: runner.os == 'Linux'
        run: sudo apt-get update -qq && sudo apt-get install -qq --no-install-recommends musl-tools
      - run: rustup toolchain install --no-self-update && rustup target add "$TARGET"
      - run: curl -fsSL "$DIST_INSTALLER" | sh
      - name: Build the archive
        run: |
          .github/release/dist.sh build --tag "$TAG" --artifacts local --target "$TARGET" --output-format json > manifest.json
          mv manifest.json "target/distrib/$TARGET-dist-manifest.json"
      - uses: actions/upload-artifact@v7
        with:
          name: binary-${{ matrix.target }}
          overwrite: true
          path: |
            target/distrib/*.tar.gz
            target/distrib/*.zip
            target/distrib/*.sha256
            target/distrib/*-dist-manifest.json

  assemble:
    needs: [version, site, binary]
    # It also runs if a binary failed. The script decides which ones a release can do without.
    if: ${{ !cancelled() && needs.site.result == 'success' }}
    runs-on: ubuntu-24.04
    env:
      TAG: ${{ needs.version.outputs.tag }}
    steps:
      - uses: actions/checkout@v6
      - uses: actions/download-artifact@v8
        with: { name: site, path: target/distrib }
      - uses: actions/download-artifact@v8
        with: { pattern: "binary-*", path: target/distrib, merge-multiple: true }
      - run: curl -fsSL "$DIST_INSTALLER" | sh
      - run: .github/release/assemble.sh
      - uses: actions/upload-artifact@v7
        with: { name: release, overwrite: true, path: "target/distrib/*.*" }

  publish:
    needs: [test, assemble]
    # Without `!cancelled()`, a failed binary further up would skip this job.
    if: ${{ !cancelled() && github.event_name == 'push' && needs.test.result == 'success' && needs.assemble.result == 'success' }}
    runs-on: ubuntu-24.04
    permissions: { contents: write, packages: write }
    env:
      TAG: ${{ github.ref_name }}
      HAS_HOMEBREW_TAP: ${{ secrets.HOMEBREW_TAP_TOKEN != '' && vars.HOMEBREW_TAP != '' }}
    steps:
      - uses: actions/checkout@v6
      - uses: actions/download-artifact@v8
        with: { name: release, path: target/distrib }
      - name: Publish the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: .github/release/publish.sh release

      - if: vars.IMAGE_REGISTRY != ''
        uses: docker/setup-buildx-action@v4
      - if: vars.IMAGE_REGISTRY != ''
        uses: docker/login-action@v4
        with: { registry: "${{ vars.IMAGE_REGISTRY }}", username: "${{ github.actor }}", password: "${{ github.token }}" }
      - name: Publish the image
        if: vars.IMAGE_REGISTRY != ''
        env:
          IMAGE_REGISTRY: ${{ vars.IMAGE_REGISTRY }}
        run: |
          for pair in amd64:x86_64 arm64:aarch64; do
            mkdir -p "target/image/${pair%:*}"
            tar -xzf "target/distrib/ringside-${pair#*:}-unknown-linux-musl.tar.gz" -C "target/image/${pair%:*}" --strip-components 1
          done
          image=$IMAGE_REGISTRY/${GITHUB_REPOSITORY,,}
          docker buildx build --push --platform linux/amd64,linux/arm64 --build-arg BINARY=released \
            --tag "$image:${TAG#v}" --tag "$image:latest" .

      - if: env.HAS_HOMEBREW_TAP == 'true'
        uses: actions/checkout@v6
        with: { repository: "${{ vars.HOMEBREW_TAP }}", token: "${{ secrets.HOMEBREW_TAP_TOKEN }}", path: tap }
      - name: Publish the formula
        if: env.HAS_HOMEBREW_TAP == 'true'
        run: .github/release/publish.sh formula
