# The development container has Go on Debian 12, and a user with sudo. The targets of make install what else they need.
ARG GO_IMAGE=docker.io/library/golang:1.27-bookworm
FROM $GO_IMAGE
RUN apt-get update \
 && apt-get install --yes --no-install-recommends git less make sudo \
 && useradd --create-home --shell /bin/bash developer \
 && echo 'developer ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/developer
USER developer
