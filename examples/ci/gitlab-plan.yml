# Plans each merge request that changes Loki's values. The job's image needs git and ringside.
# Exit status 3 means that the files don't show enough; GitLab then shows a warning.
plan:
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
      changes: [loki/values.yaml]
  variables:
    VALUES: loki/values.yaml
    GIT_DEPTH: 0
  script:
    - git show "$CI_MERGE_REQUEST_DIFF_BASE_SHA:$VALUES" > old.yaml
    - ringside plan old.yaml "$VALUES" --fail-on worse --markdown > plan.md
  allow_failure:
    exit_codes: 3
  artifacts:
    when: always
    paths: [plan.md]
