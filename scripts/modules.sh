#!/usr/bin/env bash
# Builds the WASM modules without optimising them, into target/modules. Beside them it writes a copy of index.html from which
# Trunk only copies them. That is quicker than Trunk's own way, which starts cargo and wasm-bindgen for each module.
#
#   modules.sh [NAME]            builds all modules, or one
#   modules.sh compile NAME...   only compiles these, which needs no wasm-bindgen
#   modules.sh first             builds the modules of the home page and the tour, and writes placeholders for the others
#   modules.sh hook              builds all or PAGE, when `make serve` has noticed a change
set -euo pipefail

folder=target/modules
built=target/wasm32-unknown-unknown/quick
read -ra all_names <<<"$(sed -n 's/.*data-bin="ringside-\([a-z]*\)".*/\1/p' index.html | xargs)"

write_html() {
  # Trunk only writes this for a main module that it builds; see pattern_script in Trunk.toml.
  local starter='<script src="./start.js" data-js="./ringside-mycluster.js" data-wasm="./ringside-mycluster_bg.wasm"></script>'
  local copy='<link data-trunk rel="copy-file" href='
  sed -E \
    -e '/data-trunk/s|href="|href="../../|' \
    -e "s|<link data-trunk rel=\"rust\" data-bin=\"ringside-mycluster\"|$starter&|" \
    -e "s|<link data-trunk rel=\"rust\" data-bin=\"([a-z-]+)\"[^>]*>|$copy\"\1.js\">$copy\"\1_bg.wasm\">|" \
    index.html >"$folder/index.html"
}

bind() {
  wasm-bindgen --target web --no-typescript --out-dir "$folder" --out-name "ringside-$1" "$2"
}

write_placeholders() {
  local name
  for name in "${all_names[@]}"; do
    cp scripts/module-pending.js "$folder/ringside-$name.js"
    : >"$folder/ringside-${name}_bg.wasm"
    rm -f "$folder/$name.bound"
  done
}

# Only the root gets the feature `web`. The other packages share its crates' features, but don't wait for its other crates.
compile() {
  cargo build --locked --target wasm32-unknown-unknown --profile quick --no-default-features --features ringside/web \
    --package ringside --package ringside-figure-module --package ringside-simulator-module "${@/#/--bin=ringside-}"
}

build() {
  local name job jobs=()
  compile "$@"
  for name; do
    if [[ $built/ringside-$name.wasm -nt $folder/$name.bound ]]; then
      { bind "$name" "$built/ringside-$name.wasm" && touch "$folder/$name.bound"; } &
      jobs+=($!)
    fi
  done
  for job in ${jobs[@]+"${jobs[@]}"}; do wait "$job"; done
}

choice=${1:-}
if [[ $choice == hook ]]; then
  [[ -n ${SERVING:-} ]] || exit 0
  # Trunk's first build takes what the Makefile has prepared.
  [[ -e $TRUNK_DIST_DIR/index.html ]] || exit 0
  choice=${PAGE:-}
fi

mkdir -p "$folder"
write_html
case $choice in
  compile) compile "${@:2}" ;;
  first)
    write_placeholders
    build figure player
    ;;
  '') build "${all_names[@]}" ;;
  *) build "$choice" ;;
esac
