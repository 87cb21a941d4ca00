#!/usr/bin/env bash
# Trunk runs this after each build. It adds the generated pages: lessons, error pages, the manual and What if.
# `make page` names its generator in SITE, and `make serve` its address in SERVING.
set -euo pipefail

cache=target/lessons

generate() {
  "$1" learn "$2" ${ADDRESS:+--address "$ADDRESS"} ${REPOSITORY:+--repository "$REPOSITORY"}
}

# Brings the generator up to date, and runs it unless it would write the same pages again. Those take the names of
# their style sheets from index.html.
add_lessons() {
  local folder=$1 generator=target/quick/ringside-site inputs
  # With PAGE, only the first build compiles the generator.
  if [[ -z ${PAGE:-} || $folder == "$TRUNK_DIST_DIR" || ! -x $generator ]]; then
    cargo build --quiet --locked --profile quick --package ringside --no-default-features --features site --bin ringside-site
  fi
  inputs=$(
    echo "${ADDRESS:-} ${REPOSITORY:-}"
    grep -o '<link [^>]*>' "$folder/index.html"
    find "$generator" content docs examples -type f -exec cksum {} +
  )
  if [[ ! -e $cache.inputs || $inputs != "$(cat "$cache.inputs")" ]]; then
    rm -rf "$cache" "$cache.inputs"
    mkdir "$cache"
    cp "$folder/index.html" "$cache/"
    generate "$generator" "$cache"
    rm "$cache/index.html"
    echo "$inputs" >"$cache.inputs"
  fi
  cp -R "$cache/." "$folder/"
}

if [[ -n ${SITE:-} ]]; then
  generate "$SITE" "$TRUNK_STAGING_DIR"
elif [[ -z ${SERVING:-} || -e $TRUNK_DIST_DIR/index.html ]]; then
  add_lessons "$TRUNK_STAGING_DIR"
else
  # Simulate doesn't need the generator, so the first build of `make serve` doesn't wait for it.
  for folder in learn manual whatif; do
    mkdir "$TRUNK_STAGING_DIR/$folder"
    cp scripts/lessons-pending.html "$TRUNK_STAGING_DIR/$folder/index.html"
  done
  (
    # A job in the background would ignore Ctrl-C.
    trap - INT
    until [[ -e $TRUNK_DIST_DIR/index.html ]]; do sleep 1; done
    echo "Simulate works: $SERVING#/simulate. The lessons and What if are still being built."
    add_lessons "$TRUNK_DIST_DIR"
    echo "The lessons and What if are ready: ${SERVING}learn/"
  ) &
fi
