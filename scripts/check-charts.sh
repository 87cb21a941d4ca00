#!/usr/bin/env bash
# Usage: check-charts.sh FOLDER NAME@VERSION...
# Names the charts that aren't unpacked in FOLDER, because the tests pass without them. In GitHub's workflows, which can
# always pull them, a missing chart is an error.
set -euo pipefail
folder=$1
shift

missing=()
for chart in "$@"; do
  [[ -f $folder/${chart/@/-}/Chart.yaml ]] || missing+=("${chart/@/-}")
done
((${#missing[@]})) || exit 0

echo "NOT TESTED: the real Helm charts ${missing[*]} aren't in $folder."
echo 'This run proves nothing about them. Run it again online, or name your unpacked charts with CHARTS=FOLDER.'
[[ -z ${GITHUB_ACTIONS:-} ]]
