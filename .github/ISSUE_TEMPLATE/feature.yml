name: Feature request
description: Propose something that Smeshery should do.
labels: [enhancement]
body:
  - type: textarea
    id: goal
    attributes:
      label: What do you want to achieve?
      description: Describe your farm or your network, and what is hard or impossible today.
    validations:
      required: true
  - type: textarea
    id: proposal
    attributes:
      label: What do you propose?
      description: Leave this empty if you have no solution in mind.
  - type: textarea
    id: workaround
    attributes:
      label: What do you do instead today?
