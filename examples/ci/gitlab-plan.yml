# Plans each merge request; the plan is empty if nothing of Loki changes. The job's image needs git and ringside.
# The job also fails if the files don't show enough (exit status 3), because such a change can hide all stored logs.
plan:
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  variables:
    VALUES: loki/values.yaml
    GIT_DEPTH: 0
  script:
    - ringside plan "$VALUES" --base "$CI_MERGE_REQUEST_DIFF_BASE_SHA" --fail-on worse --markdown > plan.md
  artifacts:
    when: always
    paths: [plan.md]
