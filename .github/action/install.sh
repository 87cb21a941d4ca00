#!/usr/bin/env bash
# Installs the release that has the action's own version, unless `ringside` is already on the PATH.
set -euo pipefail
command -v ringside >/dev/null && exit
version=$(sed -n '/^version = /{s/.*"\(.*\)"/\1/p;q;}' "$GITHUB_ACTION_PATH/Cargo.toml")
# An action in a submodule has no repository of its own in the workflow.
address=${REPOSITORY:+$GITHUB_SERVER_URL/$REPOSITORY}
address=${address:-$("$GITHUB_ACTION_PATH/scripts/repository.sh" "$GITHUB_ACTION_PATH")}
if [ -z "$address" ]; then
  echo "::error::The submodule has no public remote to download Ringside from. Put ringside on the PATH in an earlier step."
  exit 2
fi
if ! curl -fsSL "$address/releases/download/v$version/ringside-installer.sh" |
  RINGSIDE_UNMANAGED_INSTALL="$RUNNER_TEMP/ringside" sh; then
  echo "::error::Couldn't install Ringside v$version from $address. If that has no such release, build it in an earlier step: cargo install --locked --path '$GITHUB_ACTION_PATH' --bin ringside"
  exit 2
fi
echo "$RUNNER_TEMP/ringside" >>"$GITHUB_PATH"
