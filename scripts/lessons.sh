#!/usr/bin/env bash
# Trunk runs this after each build. It adds the generated pages: lessons, error pages, the manual and What if.
set -euo pipefail

# SITE names a generator that is already built. Otherwise cargo brings it up to date first.
generator() {
  if [[ -n ${SITE:-} ]]; then
    "$SITE" "$@"
  else
    cargo run --quiet --locked --profile quick --no-default-features --features site --bin ringside-site -- "$@"
  fi
}

write_lessons() {
  generator learn "$1" ${ADDRESS:+--address "$ADDRESS"} ${REPOSITORY:+--repository "$REPOSITORY"}
}

if [[ -z ${SERVING:-} || -e $TRUNK_DIST_DIR/index.html ]]; then
  write_lessons "$TRUNK_STAGING_DIR"
  exit
fi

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
  write_lessons "$TRUNK_DIST_DIR"
  echo "The lessons and What if are ready: ${SERVING}learn/"
) &
