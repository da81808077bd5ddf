name: Bug report
description: Smeshery or its documentation does something wrong.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: >-
        Thank you for the report. If others could use the fault against a node,
        [report it privately](https://github.com/smeshery/smeshery/blob/main/SECURITY.md) instead.
        **Never attach a key, a wallet, a token or a data directory.**
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: How can we repeat it?
      description: Give the commands that you ran, and the page that you followed.
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Version
      description: Give the output of `smeshery version`, or the commit if the program does not build.
    validations:
      required: true
  - type: dropdown
    id: installation
    attributes:
      label: How does the node run?
      options:
        - With make run, or from a clone
        - In Docker
        - From the Debian package or the archive
        - As several processes with external Postgres and NATS
        - In Kubernetes
        - The fault needs no node
    validations:
      required: true
  - type: input
    id: system
    attributes:
      label: Operating system and architecture
      placeholder: Debian 12 on amd64
  - type: textarea
    id: status
    attributes:
      label: Status and log
      description: Paste the output of `smeshery status`, and the lines of the log around the fault.
      render: text
  - type: textarea
    id: bundle
    attributes:
      label: Support bundle
      description: >-
        Attach the file of `smeshery node support-bundle support.zip`, if you can. It has no secret, but it names your
        identities, coinbases and machines.
