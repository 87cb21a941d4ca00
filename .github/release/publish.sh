#!/usr/bin/env bash
# Publishes one part of the release $TAG from target/distrib: `release` or `formula`. What is already published
# is left alone, so a release that failed halfway can be run again.
set -euo pipefail
case $1 in
  release)
    # Unlike `gh release view`, the list tells a missing release from a failed request.
    is_draft=$(gh release list --limit 1000 --json tagName,isDraft --jq '.[] | select(.tagName == env.TAG) | .isDraft')
    if [ "$is_draft" = false ]; then
      # A second build has other checksums, and the remaining parts must match what people download.
      exec gh release download "$TAG" --dir target/distrib --clobber
    elif [ -z "$is_draft" ]; then
      "$(dirname "$0")/notes.sh" >notes.md
      gh release create "$TAG" --draft --verify-tag --title "$TAG" --notes-file notes.md
    fi
    gh release upload "$TAG" --clobber target/distrib/*.*
    gh release edit "$TAG" --draft=false
    ;;
  formula)
    cd tap
    mkdir -p Formula
    cp ../target/distrib/ringside.rb Formula/
    git add Formula
    git diff --cached --quiet ||
      git -c user.name="$GITHUB_ACTOR" -c user.email="$GITHUB_ACTOR@users.noreply.github.com" commit -m "Update ringside to $TAG"
    git push
    ;;
  *) exit 2 ;;
esac
