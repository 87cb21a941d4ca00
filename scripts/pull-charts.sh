#!/usr/bin/env bash
# Usage: pull-charts.sh FOLDER REPOSITORY/NAME@VERSION...
# Unpacks each missing chart as FOLDER/NAME-VERSION. The tests also run offline, so a failed pull isn't an error. It
# ends the script, because every further try could wait for a timeout.
set -euo pipefail
folder=$1
shift
mkdir -p "$folder"
# An interrupted pull mustn't leave what looks like a chart.
staging=$(mktemp -d "$folder/.pull.XXXXXX")
trap 'rm -rf "$staging"' EXIT

for address in "$@"; do
  chart=${address##*/}
  name=${chart%@*}
  version=${chart#*@}
  [[ -d $folder/$name-$version ]] && continue
  if ! error=$(helm pull "$name" --repo "${address%/*}" --version "$version" --destination "$staging" 2>&1); then
    echo "Couldn't pull $name $version, so the tests go on without the missing charts. $error" >&2
    exit 0
  fi
  tar -xzf "$staging/$name-$version.tgz" -C "$staging"
  mv "$staging/$name" "$folder/$name-$version"
done
