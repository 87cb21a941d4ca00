# Plans each merge request; the plan is empty if nothing of Loki changes. The job's image needs git and ringside.
# Exit status 3 means that the files don't show enough; GitLab then shows a warning.
plan:
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  variables:
    VALUES: loki/values.yaml
    GIT_DEPTH: 0
  script:
    - ringside plan "$VALUES" --base "$CI_MERGE_REQUEST_DIFF_BASE_SHA" --fail-on worse --markdown > plan.md
  allow_failure:
    exit_codes: 3
  artifacts:
    when: always
    paths: [plan.md]
