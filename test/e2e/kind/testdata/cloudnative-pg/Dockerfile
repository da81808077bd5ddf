# CloudNativePG's operator, and Postgres as it expects it, without a registry.
ARG BASE_IMAGE=debian:12-slim
FROM $BASE_IMAGE
RUN mkdir /etc/postgresql-common && echo 'create_main_cluster = false' > /etc/postgresql-common/createcluster.conf \
 && apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends postgresql-15 \
 && rm -rf /var/lib/apt/lists/* /usr/lib/*/libLLVM* && usermod --uid 26 postgres \
 && mkdir /operator && ln -s /manager "/operator/manager_$(dpkg --print-architecture)"
ENV PATH=/usr/lib/postgresql/15/bin:/usr/bin
COPY cloudnative-pg /manager
USER 26
