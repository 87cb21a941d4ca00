#!/usr/bin/env bash
# Installs the release that has the action's own version, unless `ringside` is already on the PATH.
set -euo pipefail
command -v ringside >/dev/null && exit
version=$(sed -n '/^version = /{s/.*"\(.*\)"/\1/p;q;}' "$GITHUB_ACTION_PATH/Cargo.toml")
curl -fsSL "$GITHUB_SERVER_URL/$REPOSITORY/releases/download/v$version/ringside-installer.sh" |
  RINGSIDE_UNMANAGED_INSTALL="$RUNNER_TEMP/ringside" sh
echo "$RUNNER_TEMP/ringside" >>"$GITHUB_PATH"
