# Each kind of dependency gets one pull request a week, with all its updates.
version: 2
updates:
  # The modules are updated together, because test and services/operator import the main module.
  - package-ecosystem: gomod
    directories:
      - /
      - /services/operator
      - /test
    schedule:
      interval: weekly
    commit-message:
      prefix: deps
    groups:
      go-modules:
        patterns: ["*"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    commit-message:
      prefix: ci
    groups:
      actions:
        patterns: ["*"]

  - package-ecosystem: docker
    directory: /
    schedule:
      interval: weekly
    commit-message:
      prefix: images
    groups:
      base-images:
        patterns: ["*"]

  - package-ecosystem: docker-compose
    directory: /
    schedule:
      interval: weekly
    commit-message:
      prefix: images
    groups:
      compose-images:
        patterns: ["*"]
