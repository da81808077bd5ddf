ARG BASE_IMAGE=debian:12-slim
FROM $BASE_IMAGE
RUN apt-get update && apt-get install -y --no-install-recommends iptables ipset conntrack iproute2 && rm -r /var/lib/apt/lists
COPY kube-router /usr/local/bin/
