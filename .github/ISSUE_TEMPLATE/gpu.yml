name: GPU report
description: Tell us how fast your GPU computes labels, or that it fails.
labels: [gpu]
body:
  - type: markdown
    attributes:
      value: >-
        Thank you. The kernel has not been measured on any GPU yet, so each report shows which variants are worth keeping.
        Stop other programs that use the GPU, and run `smeshery post bench --report`. It takes a few minutes per GPU.
  - type: textarea
    id: report
    attributes:
      label: Report
      description: Paste what the command prints to its standard output.
    validations:
      required: true
  - type: input
    id: system
    attributes:
      label: Operating system
      description: Say also whether the GPU drives a display, and whether its clocks or its power limit were changed.
      placeholder: Debian 12, no display, default clocks
  - type: input
    id: comparison
    attributes:
      label: Speed of another program on this GPU
      placeholder: postcli makes 3.2 MB/s
