# The distribution's Prometheus, with which the alerts are tested, too.
ARG BASE_IMAGE=debian:12-slim
FROM $BASE_IMAGE
RUN apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends prometheus && rm -rf /var/lib/apt/lists/*
# The official image has its data there, and compose.yaml mounts a volume there.
RUN install -d -o 65532 -g 65532 /prometheus
USER 65532:65532
ENTRYPOINT ["prometheus"]
