#!/usr/bin/env bash
# Trunk runs this after each build. It adds the generated pages: lessons, error pages, the manual and What if.
# `make page` names its generator in SITE, and `make serve` its address in SERVING.
set -euo pipefail

cache=target/lessons

generate() {
  "$1" learn "$2" ${ADDRESS:+--address "$ADDRESS"} ${REPOSITORY:+--repository "$REPOSITORY"}
}

# Runs the generator, unless it would write the same pages again. Those take the names of
# their style sheets from index.html.
add_lessons() {
  local folder=$1 generator=target/debug/ringside-site inputs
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

# The tour's page, with the names that Trunk gave to the icon and the style sheets.
add_the_tour() {
  local file page
  page=$(cat scripts/tour-pending.html)
  while read -r file; do
    page=${page/"../${file%-*}.${file##*.}"/../$file}
  done < <(grep -oE '[a-z]+-[0-9a-f]+\.(css|svg)' "$TRUNK_STAGING_DIR/index.html")
  echo "$page" >"$TRUNK_STAGING_DIR/tour/index.html"
}

# Builds all modules or one, and puts them into the folder that is served.
add_modules() {
  local file
  scripts/modules.sh "$@"
  # A waiting page reloads as soon as its module is there, so that comes after its script, and at once.
  for file in target/modules/*.js target/modules/*.wasm; do
    cp "$file" "$TRUNK_DIST_DIR/.incoming"
    mv "$TRUNK_DIST_DIR/.incoming" "$TRUNK_DIST_DIR/${file##*/}"
  done
}

# The first build of `make serve` may only have the home page and the tour. This adds the rest.
add_the_rest() {
  local generator_job
  until [[ -e $TRUNK_DIST_DIR/index.html ]]; do sleep 1; done
  echo "The home page and the tour work: $SERVING. The other pages are still being built."
  # It fills the time in which the modules leave a core idle.
  nice -n 19 make --silent --no-print-directory quick-generator &
  generator_job=$!
  add_modules simulator
  echo "Simulate works: $SERVING#/simulate"
  add_modules
  echo "My cluster works: $SERVING#/cluster"
  wait "$generator_job"
  add_lessons "$TRUNK_DIST_DIR"
  echo "The lessons and What if are ready: ${SERVING}learn/"
}

# Trunk copies these folders whole, but a stray file such as `.env` must not be published.
find public/scripts style/pages -mindepth 1 -maxdepth 1 ! \( -type f -name '[!.]*' \( -name '*.js' -o -name '*.css' \) \) |
  while read -r stray; do rm -rf "${TRUNK_STAGING_DIR:?}/${stray##*/}"; done

# My cluster offers `make live` on a page with this mark.
if [[ -n ${SERVING:-} ]]; then
  html=$(sed 's/<div id="application"/& data-make-serve/' "$TRUNK_STAGING_DIR/index.html")
  echo "$html" >"$TRUNK_STAGING_DIR/index.html"
fi

if [[ -n ${SITE:-} ]]; then
  generate "$SITE" "$TRUNK_STAGING_DIR"
elif [[ -z ${SERVING:-} || -e $TRUNK_DIST_DIR/index.html ]]; then
  [[ -n ${PAGE:-} ]] || make --silent --no-print-directory quick-generator
  add_lessons "$TRUNK_STAGING_DIR"
else
  grep -oE '(learn|manual|tour|whatif)/[a-z-]+\.html' index.html | while read -r page; do
    mkdir -p "$TRUNK_STAGING_DIR/${page%/*}"
    cp scripts/lessons-pending.html "$TRUNK_STAGING_DIR/$page"
  done
  add_the_tour
  (
    # A job in the background would ignore Ctrl-C.
    trap - INT
    add_the_rest
  ) &
fi
