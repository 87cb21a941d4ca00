name: Ringside plan
description: Says what a change to Loki's Helm values does to the cluster, in one comment on the pull request.
inputs:
  values:
    description: The file to compare with its version on the base branch. It may hold values, manifests, or a Flux or Argo CD resource.
    required: true
  args:
    description: More options for `ringside plan`, separated by spaces, such as `--chart charts/loki`.
    default: ""
  loki:
    description: "`true` lets each workload's own image verify its configuration, in Docker. Needs manifests or `--chart`."
    default: "false"
  fail-on:
    description: "`worse` fails the job for what the change makes worse and for any loss of logs, `any` also for an outage that every restart causes."
    default: worse
  token:
    description: A token that may comment on pull requests.
    default: ${{ github.token }}
runs:
  using: composite
  steps:
    - name: Install Ringside
      shell: bash
      env:
        REPOSITORY: ${{ github.action_repository }}
      run: '"$GITHUB_ACTION_PATH/.github/action/install.sh"'
    - name: Plan
      shell: bash
      env:
        VALUES: ${{ inputs.values }}
        ARGS: ${{ inputs.args }}
        LOKI: ${{ inputs.loki }}
        FAIL_ON: ${{ inputs.fail-on }}
        PULL_REQUEST: ${{ github.event.pull_request.number }}
        GH_TOKEN: ${{ inputs.token }}
      run: '"$GITHUB_ACTION_PATH/.github/action/plan.sh"'
