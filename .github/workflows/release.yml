# Builds and publishes a release when its tag is pushed. docs/dev/releasing.md lists the optional secrets.
name: release
on:
  push: { tags: ["v[0-9]+.[0-9]+.[0-9]+"] }
permissions: { contents: read }
defaults:
  run: { shell: bash }
env:
  TAG: ${{ github.ref_name }}
  REPOSITORY: ${{ github.server_url }}/${{ github.repository }}
  DIST_INSTALLER: https://github.com/axodotdev/cargo-dist/releases/download/v0.34.0/cargo-dist-installer.sh
jobs:
  site:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - name: Compare the tag with the version
        run: grep -qxF "version = \"${TAG#v}\"" Cargo.toml
      - run: sudo apt-get update -qq && sudo apt-get install -qq --no-install-recommends nginx-light caddy prometheus webkit2gtk-driver xvfb
      # Newer releases have it in a package of its own.
      - run: command -v promtool || sudo apt-get install -qq promtool
      - run: make test-all lint site-archive package
        env:
          ADDRESS: ${{ vars.ADDRESS }}
      - uses: actions/upload-artifact@v4
        with:
          name: site
          overwrite: true
          path: |
            target/release/ringside-site.tar.gz
            target/release/ringside-figure.tgz

  binary:
    needs: site
    strategy:
      matrix:
        include:
          - { target: aarch64-apple-darwin, runner: macos-latest }
          - { target: x86_64-apple-darwin, runner: macos-latest }
          - { target: aarch64-unknown-linux-musl, runner: ubuntu-24.04-arm }
          - { target: x86_64-unknown-linux-musl, runner: ubuntu-latest }
          - { target: x86_64-pc-windows-msvc, runner: windows-latest }
    runs-on: ${{ matrix.runner }}
    env:
      TARGET: ${{ matrix.target }}
      RINGSIDE_SITE: target/site/ringside-site.tar.gz
    steps:
      - run: git config --global core.autocrlf false && git config --global core.longpaths true
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with: { name: site, path: target/site }
      - if: runner.os == 'Linux'
        run: sudo apt-get update -qq && sudo apt-get install -qq --no-install-recommends musl-tools
      - run: rustup toolchain install --no-self-update && rustup target add "$TARGET"
      - run: curl -fsSL "$DIST_INSTALLER" | sh
      - name: Build the archive
        run: |
          .github/release/dist.sh build --tag "$TAG" --artifacts local --target "$TARGET" --output-format json > manifest.json
          mv manifest.json "target/distrib/$TARGET-dist-manifest.json"
      - uses: actions/upload-artifact@v4
        with:
          name: binary-${{ matrix.target }}
          overwrite: true
          path: |
            target/distrib/*.tar.gz
            target/distrib/*.zip
            target/distrib/*.sha256
            target/distrib/*-dist-manifest.json

  publish:
    needs: binary
    runs-on: ubuntu-latest
    permissions: { contents: write, packages: write }
    env:
      HAS_NPM_TOKEN: ${{ secrets.NPM_TOKEN != '' }}
      HAS_HOMEBREW_TAP: ${{ secrets.HOMEBREW_TAP_TOKEN != '' && vars.HOMEBREW_TAP != '' }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with: { path: target/distrib, merge-multiple: true }
      - run: curl -fsSL "$DIST_INSTALLER" | sh
      - name: Write the installers, the formula, the krew manifest and the checksums
        run: |
          .github/release/dist.sh build --tag "$TAG" --artifacts global
          cd target/distrib
          rm ./*-dist-manifest.json
          ../../.github/release/krew.sh . | tee ringside.yaml > ringside-krew.yaml
          sha256sum ./*.tar.gz ./*.tgz ./*.zip > sha256.sum
      - name: Publish the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: .github/release/publish.sh release

      - if: vars.IMAGE_REGISTRY != ''
        uses: docker/setup-buildx-action@v3
      - if: vars.IMAGE_REGISTRY != ''
        uses: docker/login-action@v3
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

      - if: env.HAS_NPM_TOKEN == 'true'
        uses: actions/setup-node@v4
        with: { node-version: 22 }
      - name: Publish the npm package
        if: env.HAS_NPM_TOKEN == 'true'
        env:
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
        run: .github/release/publish.sh npm

      - if: env.HAS_HOMEBREW_TAP == 'true'
        uses: actions/checkout@v4
        with: { repository: "${{ vars.HOMEBREW_TAP }}", token: "${{ secrets.HOMEBREW_TAP_TOKEN }}", path: tap }
      - name: Publish the formula
        if: env.HAS_HOMEBREW_TAP == 'true'
        run: .github/release/publish.sh formula
