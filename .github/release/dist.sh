#!/usr/bin/env bash
# Runs `dist` for a release of the repository at $REPOSITORY. It changes Cargo.toml, so use a throwaway checkout.
set -euo pipefail
# dist takes the download URLs from Cargo.toml, which names no address so that a fork releases to its own.
if ! grep -q '^repository = ' Cargo.toml; then
  sed -i.bak "s|^publish = false|repository = \"$REPOSITORY\"\\
homepage = \"$REPOSITORY\"\\
&|" Cargo.toml
  rm Cargo.toml.bak
fi
# Panic messages would otherwise name folders of the machine that built the binary.
cargo_home=${CARGO_HOME:-${USERPROFILE:-$HOME}}
export RUSTFLAGS="--remap-path-prefix=$HOME=home --remap-path-prefix=$cargo_home=cargo"
exec dist "$@"
