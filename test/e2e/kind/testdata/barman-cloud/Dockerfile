# The Barman Cloud plugin of CloudNativePG, and its sidecar, without a registry.
ARG BASE_IMAGE=debian:12-slim
FROM $BASE_IMAGE
RUN apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends barman-cli-cloud \
 && rm -rf /var/lib/apt/lists/* && useradd --system --uid 26 sidecar
COPY barman-cloud /manager
USER 26
ENTRYPOINT ["/manager"]
