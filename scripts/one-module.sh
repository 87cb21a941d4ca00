#!/usr/bin/env bash
# For `make serve PAGE=NAME`: writes a copy of index.html from which Trunk builds only that WASM module, and copies the others.
# The arguments name the modules to prepare for that. Trunk runs it without any before each build, to follow index.html.
set -euo pipefail

[[ -n ${PAGE:-} ]] || exit 0
folder=target/one-module
mkdir -p "$folder"

for name; do
  [[ $name == "$PAGE" ]] ||
    wasm-bindgen --target web --no-typescript --out-dir "$folder" "target/wasm32-unknown-unknown/quick/ringside-$name.wasm"
done

# Trunk only writes this for a main module that it builds; see pattern_script in Trunk.toml.
starter='<script src="./start.js" data-js="./ringside-web.js" data-wasm="./ringside-web_bg.wasm"></script>'
copy='<link data-trunk rel="copy-file" href='
sed -E \
  -e '/data-trunk/s|href="|href="../../|' \
  -e "/data-bin=\"ringside-$PAGE\"/s|rel=\"rust\"|& href=\"../../Cargo.toml\"|" \
  -e "s|<link data-trunk rel=\"rust\" data-bin=\"ringside-web\"|$starter&|" \
  -e "s|<link data-trunk rel=\"rust\" data-bin=\"([a-z-]+)\"[^>]*>|$copy\"\1.js\">$copy\"\1_bg.wasm\">|" \
  index.html >"$folder/index.html"
