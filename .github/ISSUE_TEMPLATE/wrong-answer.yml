name: Wrong answer
description: Ringside gave a wrong verdict, bad advice, or none.
body:
  - type: textarea
    id: answer
    attributes:
      label: What did Ringside say?
      description: Paste the command and its output, or use "Copy report" in My cluster.
      render: text
    validations: { required: true }
  - type: textarea
    id: truth
    attributes:
      label: What was really going on?
      description: If you know the cause, or what fixed it, say so.
  - type: textarea
    id: evidence
    attributes:
      label: The evidence
      description: |
        Run `ringside check -n NAMESPACE --save ringside.tar.gz` while the problem lasts, and attach that file. Outside Kubernetes, attach the logs and the response of `/ring` from each process.

        **Unpack the archive and read it first.** Ringside masks the secrets that it recognises, but names, addresses and other log text stay, and attachments are public.
  - type: input
    id: versions
    attributes:
      label: Versions
      description: The output of `ringside --version`, and the versions of Loki and its Helm chart.
