# The images of Smeshery, one target each; see README.md. The context is a directory with the programs.
ARG BASE_IMAGE=debian:12-slim

FROM $BASE_IMAGE AS base
ARG DEBIAN_FRONTEND=noninteractive
# Without a machine id: activation would take a new image for another machine, and suspend signing.
RUN apt-get update -qq && apt-get install -qq --no-install-recommends ca-certificates librandomx0 \
 && rm -rf /var/lib/apt/lists/* /etc/machine-id \
 && groupadd --gid 65532 smeshery && useradd --no-log-init --uid 65532 --gid 65532 --home-dir /data smeshery \
 && install -d -o 65532 -g 65532 /data

# RandomX is loaded at run time, so the program needs the C library and its loader.
FROM base AS libraries
RUN install -d -m 1777 /out/tmp && randomx=$(ls /usr/lib/*/librandomx.so.0) \
 && cp --parents --dereference -t /out "$randomx" $(ldd "$randomx" | grep -o '/[^ ]*') /lib/*/libresolv.so.2 \
      /etc/passwd /etc/group /etc/ssl/certs/ca-certificates.crt
# Scanners find their versions here.
RUN mkdir -p /out/var/lib/dpkg && cp /etc/os-release /out/etc \
 && dpkg-query --status librandomx0 libc6 libstdc++6 libgcc-s1 ca-certificates > /out/var/lib/dpkg/status

FROM scratch AS smeshery
COPY --from=libraries /out /
COPY --from=base --chown=65532:65532 /data /data
COPY smeshery /usr/local/bin/
USER 65532:65532
# Fails if the program was built for a newer C library, or another architecture.
RUN ["smeshery", "version"]
ENTRYPOINT ["smeshery"]

FROM scratch AS smeshery-operator
COPY --from=libraries /out /
COPY smeshery-operator /usr/local/bin/
USER 65532:65532
ENTRYPOINT ["smeshery-operator"]

FROM base AS smeshery-full
ARG DEBIAN_FRONTEND=noninteractive
# Existing databases need this major version. LLVM is for the JIT compiler, which is off.
RUN mkdir /etc/postgresql-common && echo 'create_main_cluster = false' > /etc/postgresql-common/createcluster.conf \
 && apt-get update -qq && apt-get install -qq --no-install-recommends postgresql-15 nats-server \
 && rm -rf /var/lib/apt/lists/* /etc/ssl/private/* /usr/lib/*/libLLVM* /usr/lib/*/libz3* /usr/lib/postgresql/15/lib/bitcode /usr/lib/postgresql/15/lib/llvmjit*
ENV PATH=/usr/local/bin:/usr/lib/postgresql/15/bin:/usr/sbin:/usr/bin
COPY smeshery /usr/local/bin/
USER 65532:65532
ENTRYPOINT ["smeshery"]

FROM base AS smeshery-opencl
ARG DEBIAN_FRONTEND=noninteractive
ARG OPENCL_DRIVERS=
# NVIDIA's container runtime mounts its driver, but not the file that names it.
RUN apt-get update -qq && apt-get install -qq --no-install-recommends ocl-icd-libopencl1 $OPENCL_DRIVERS \
 && rm -rf /var/lib/apt/lists/* \
 && mkdir -p /etc/OpenCL/vendors && echo libnvidia-opencl.so.1 > /etc/OpenCL/vendors/nvidia.icd
ENV NVIDIA_DRIVER_CAPABILITIES=compute,utility
COPY smeshery /usr/local/bin/
USER 65532:65532
ENTRYPOINT ["smeshery"]
