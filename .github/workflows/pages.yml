# Builds the site and publishes it on GitHub Pages, once `make test` passes. That needs only Rust, and no browsers.
name: pages
on:
  push: { branches: [main] }
  workflow_dispatch:
permissions: { contents: read }
concurrency: { group: pages }
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
      - uses: Swatinem/rust-cache@v2
      - run: make test

  publish:
    needs: test
    permissions: { contents: read, pages: write, id-token: write }
    runs-on: ubuntu-24.04
    environment: { name: github-pages, url: "${{ steps.deploy.outputs.page_url }}" }
    steps:
      - uses: actions/checkout@v6
      - id: pages
        uses: actions/configure-pages@v6
      - uses: Swatinem/rust-cache@v2
      - run: make page ADDRESS="${{ steps.pages.outputs.base_url }}/" REPOSITORY="${{ github.server_url }}/${{ github.repository }}"
      - uses: actions/upload-pages-artifact@v5
        with: { path: dist }
      - id: deploy
        uses: actions/deploy-pages@v5
