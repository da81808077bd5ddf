# Debian's registry, without TLS and without a login.
ARG BASE_IMAGE=debian:12-slim
FROM $BASE_IMAGE
RUN apt-get update && apt-get install --yes --no-install-recommends docker-registry
COPY config.yaml /etc/docker/registry/
ENTRYPOINT ["docker-registry", "serve", "/etc/docker/registry/config.yaml"]
