#!/usr/bin/env bash
# Plans the pull request's change to $VALUES, keeps one comment per file up to date, and exits as `ringside plan` does.
set -euo pipefail
if [ -z "$PULL_REQUEST" ] || [ "$GITHUB_EVENT_NAME" != pull_request ]; then
  echo "::error::This action compares a pull request with its base, so it needs the event pull_request."
  exit 2
fi
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT

# GITHUB_SHA merges the pull request into its base, which is therefore the first parent.
git cat-file -e "$GITHUB_SHA^" 2>/dev/null || git fetch --quiet --depth 2 origin "$GITHUB_SHA"

read -ra options <<<"$ARGS"
case "${LOKI:-}" in
  "" | false) ;;
  true) options+=(--loki docker) ;;
  *) options+=(--loki "$LOKI") ;;
esac
status=0
ringside plan "$VALUES" --base "$GITHUB_SHA^" --markdown --fail-on "$FAIL_ON" ${options[@]+"${options[@]}"} >"$folder/plan.md" || status=$?
if [ "$status" -eq 2 ]; then
  # An older plan must not stay in the comment as if it still held.
  printf '### No plan\n\nRingside could not read this change. The log of the job says why.\n' >"$folder/plan.md"
fi
cat "$folder/plan.md" >>"$GITHUB_STEP_SUMMARY"

export MARKER="<!-- ringside plan: $VALUES -->"
{ echo "$MARKER"; cat "$folder/plan.md"; } >"$folder/comment.md"
# Nothing of Loki changes. That needs no comment, but an earlier one must not stay.
[ -s "$folder/plan.md" ] || echo "This pull request does not change Loki." >>"$folder/comment.md"
comment() {
  local issues="repos/$GITHUB_REPOSITORY/issues" ids
  ids=$(gh api --paginate "$issues/$PULL_REQUEST/comments" --jq '.[] | select(.body | startswith(env.MARKER)) | .id') || return
  if [ -n "$ids" ]; then
    gh api --silent --method PATCH "$issues/comments/${ids%%$'\n'*}" --field "body=@$folder/comment.md"
  elif [ -s "$folder/plan.md" ]; then
    gh api --silent --method POST "$issues/$PULL_REQUEST/comments" --field "body=@$folder/comment.md"
  fi
}
comment || echo "::warning::The plan is only in the job's summary. A comment needs pull-requests: write, which forks don't get."
exit "$status"
