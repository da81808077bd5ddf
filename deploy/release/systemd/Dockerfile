# A Debian 12 that boots with systemd. PoCL is the device of the GPU worker.
ARG BASE_IMAGE=debian:12-slim
FROM $BASE_IMAGE
# Debian's image forbids packages to start services, unlike a real machine.
RUN rm -f /usr/sbin/policy-rc.d \
 && mkdir /etc/postgresql-common \
 && echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.conf \
 && apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends \
      systemd postgresql ocl-icd-libopencl1 pocl-opencl-icd
ENV container=docker
STOPSIGNAL SIGRTMIN+3
# Docker mounts the control groups read-only. Without those mounts, systemd mounts the container's own groups.
CMD ["sh", "-c", "umount --recursive /sys/fs/cgroup && exec /lib/systemd/systemd"]
