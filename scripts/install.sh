#!/usr/bin/env bash
# Installs a tool for the Makefile, or says how to get it.
#
#   install.sh rust NAME VERSION                    into .tools/bin: ready-made if possible, otherwise compiled
#   install.sh conda PACKAGE VERSION PROGRAM...     into .tools/bin, from conda-forge
#   install.sh system PROGRAM DEBIAN HOMEBREW       with apt-get as root on Debian; elsewhere it names the packages
set -euo pipefail

tools=$PWD/.tools
mkdir -p "$tools/bin"

fail() {
  echo "$1" >&2
  exit 1
}

from_conda() {
  local package=$1 version=$2 program
  shift 2
  micromamba create --yes --quiet --prefix "$tools/$package" --override-channels --channel conda-forge "$package=$version" || return
  for program; do ln -sf "../$package/bin/$program" "$tools/bin/"; done
}

# The archive that the tool's makers released for this machine. Fails if they have none.
release_url() {
  local name=$1 version=$2 target gecko_target
  case "$(uname -s) $(uname -m)" in
    'Linux x86_64') target=x86_64-unknown-linux-musl gecko_target=linux64 ;;
    'Linux aarch64') target=aarch64-unknown-linux-gnu gecko_target=linux-aarch64 ;;
    'Darwin x86_64') target=x86_64-apple-darwin gecko_target=macos ;;
    'Darwin arm64') target=aarch64-apple-darwin gecko_target=macos-aarch64 ;;
    *) return 1 ;;
  esac
  case $name in
    wasm-bindgen) echo "https://github.com/wasm-bindgen/wasm-bindgen/releases/download/$version/wasm-bindgen-$version-$target.tar.gz" ;;
    trunk) echo "https://github.com/trunk-rs/trunk/releases/download/v$version/trunk-$target.tar.gz" ;;
    geckodriver) echo "https://github.com/mozilla/geckodriver/releases/download/v$version/geckodriver-v$version-$gecko_target.tar.gz" ;;
  esac
}

# Gives up after 5 seconds without a connection, or 10 with hardly any data.
from_release() {
  local name=$1 version=$2 url folder=$tools/$1-download
  url=$(release_url "$name" "$version") || return
  rm -rf "$folder" && mkdir "$folder" || return
  curl --fail --silent --location --proto '=https' --connect-timeout 5 --speed-limit 10000 --speed-time 10 \
    --output "$folder.tar.gz" "$url" || return
  tar -xzf "$folder.tar.gz" -C "$folder" || return
  find "$folder" -type f -name "$name*" -exec mv -f {} "$tools/bin/" \;
  rm -rf "$folder" "$folder.tar.gz"
  has_version "$tools/bin/$name" "$version"
}

# Optimising a tool would take longer than running it, except for the crates that rewrite a module after each edit.
from_source() {
  local name=$1 version=$2 crate arguments=(--locked "$1@$2")
  if [[ $name == wasm-bindgen ]]; then
    # Its lock file asks for a version of webpki-roots that can't be downloaded.
    arguments=("wasm-bindgen-cli@$version" --bin wasm-bindgen --bin wasm-bindgen-test-runner)
    for crate in walrus wasmparser wasm-encoder wasm-bindgen-cli-support; do
      arguments+=(--config "profile.release.package.$crate.opt-level=1")
    done
  fi
  echo "There is no download of $name $version, so it is compiled."
  CARGO_PROFILE_RELEASE_LTO=off CARGO_PROFILE_RELEASE_CODEGEN_UNITS=16 CARGO_PROFILE_RELEASE_OPT_LEVEL=0 \
    cargo install --root "$tools" --force --no-default-features "${arguments[@]}"
}

has_version() {
  [[ "$("$1" --version 2>/dev/null) " == *" $2"[[:space:]]* ]]
}

install_rust_tool() {
  local name=$1 version=$2
  if [[ $name == wasm-bindgen ]]; then
    has_version wasm-bindgen "$version" && has_version wasm-bindgen-test-runner "$version" && return
  elif command -v micromamba >/dev/null; then
    from_conda "$name" "$version" "$name" && return
  fi
  from_release "$name" "$version" || from_source "$name" "$version"
}

install_system_packages() {
  local program=$1 debian=$2 homebrew=$3
  PATH=$PATH:/usr/sbin command -v "$program" >/dev/null && return
  [[ $(id -u) == 0 && -f /etc/debian_version ]] ||
    fail "$program is missing. Debian: apt-get install $debian; macOS: brew install $homebrew"
  apt-get update -qq
  # shellcheck disable=SC2086 # There may be several packages.
  DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends $debian
}

kind=$1
shift
case $kind in
  rust) install_rust_tool "$@" ;;
  conda)
    command -v micromamba >/dev/null || fail "micromamba is missing, which installs $1: https://mamba.readthedocs.io"
    from_conda "$@"
    ;;
  system) install_system_packages "$@" ;;
  *) fail "install.sh: unknown kind of tool: $kind" ;;
esac
