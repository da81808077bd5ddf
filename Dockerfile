# Builds every image of Smeshery from source, for amd64 and arm64. deploy/images/README.md describes the images.
#
#   docker build -t smeshery .                       a whole network, to try Smeshery
#   docker build -t NAME:dev --target NAME .         smeshery, smeshery-operator, smeshery-full or smeshery-opencl
#
# Every command runs on the architecture of the building machine, so no emulator is needed. The file uses no syntax
# that needs BuildKit, because the Docker of Debian and Ubuntu comes without it.

# Both must be Debian 12, because the programs are linked with the libraries of one, and run with the other's.
ARG BASE_IMAGE=docker.io/library/debian:12-slim
ARG GO_IMAGE=docker.io/library/golang:1.27-bookworm
# The prefix of the three stages that have the programs in /out. make kind names images with prebuilt programs instead.
ARG PROGRAMS=compiled


# The programs.

FROM --platform=${BUILDPLATFORM:-linux} $GO_IMAGE AS toolchain
SHELL ["/bin/bash", "-c"]
ARG TARGETARCH
ENV ARCH=$TARGETARCH
# These shorten the build, as in the Makefile.
ENV GOFLAGS="-buildvcs=false -trimpath -gcflags=all=-dwarf=false" GOGC=400 GOMEMLIMIT=1500MiB
WORKDIR /src
COPY deploy/images/compiler.bash deploy/images/randomx deploy/images/randomx.patch deploy/images/
RUN source deploy/images/compiler.bash \
 && apt-get update \
 && apt-get install --yes --no-install-recommends cmake make patch "$compiler_package"
RUN bash deploy/images/randomx
COPY go.mod go.sum ./
RUN go mod download

FROM toolchain AS compiled-static
COPY . .
# The Makefile passes the commit and the release, which smeshery version prints.
ARG GO_LDFLAGS
RUN bash deploy/images/compile static /out

# The other two programs reuse the packages that the first has compiled.
FROM compiled-static AS compiled-dynamic
ARG GO_LDFLAGS
RUN rm -r /out && bash deploy/images/compile dynamic /out

FROM compiled-static AS compiled-operator
RUN rm -r /out && bash deploy/images/compile operator /out

FROM --platform=${BUILDPLATFORM:-linux} $PROGRAMS-static AS static-program
FROM --platform=${BUILDPLATFORM:-linux} $PROGRAMS-dynamic AS dynamic-program
FROM --platform=${BUILDPLATFORM:-linux} $PROGRAMS-operator AS operator-program


# All other files of the images. Each stage unpacks Debian's packages into /rootfs.

FROM --platform=${BUILDPLATFORM:-linux} $BASE_IMAGE AS unpacker
ARG TARGETARCH
ENV ARCH=$TARGETARCH
COPY deploy/images/rootfs /usr/local/bin/

FROM unpacker AS minimal-files
RUN bash /usr/local/bin/rootfs

# Existing databases need this major version of PostgreSQL.
FROM unpacker AS full-files
RUN bash /usr/local/bin/rootfs '?essential' mawk tini postgresql-15

FROM unpacker AS opencl-files
# Driver packages, and the Debian release of all files. The binary also runs with the libraries of later releases.
#   NVIDIA   none, because the container runtime mounts the driver
#   AMD      OPENCL_DRIVERS="rocm-opencl-icd libclang-common-17-dev" OPENCL_RELEASE=trixie
#   Intel    OPENCL_DRIVERS=intel-opencl-icd
ARG OPENCL_DRIVERS
ARG OPENCL_RELEASE=bookworm
RUN DEBIAN_RELEASE=$OPENCL_RELEASE \
    bash /usr/local/bin/rootfs libc-bin dash coreutils librandomx0 ocl-icd-libopencl1 $OPENCL_DRIVERS


# The images.

FROM scratch AS common
ENV PATH=/usr/local/bin:/usr/lib/postgresql/15/bin:/usr/sbin:/usr/bin GODEBUG=netdns=go
USER 65532:65532
ENTRYPOINT ["smeshery"]

FROM common AS smeshery
COPY --from=minimal-files /rootfs /
COPY --from=static-program /out /

FROM common AS smeshery-operator
COPY --from=minimal-files /rootfs /
COPY --from=operator-program /out /
ENTRYPOINT ["smeshery-operator"]

FROM common AS smeshery-opencl
COPY --from=opencl-files /rootfs /
COPY --from=dynamic-program /out /
ENV NVIDIA_DRIVER_CAPABILITIES=compute,utility
# GKE mounts NVIDIA's driver here, and does not tell the dynamic linker.
ENV LD_LIBRARY_PATH=/usr/local/nvidia/lib64

FROM common AS smeshery-full
COPY --from=full-files /rootfs /
COPY --from=static-program /out /

# The last stage is the default. Its settings are variables, so that they also apply to a command with other flags,
# and to docker exec.
FROM smeshery-full AS standalone
ENV SMESHERY_MAIN_DATA_FOLDER=/data/network \
    SMESHERY_API_GRPC_PUBLIC_LISTENER=0.0.0.0:10092 \
    SMESHERY_CONSOLE_LISTENER=0.0.0.0:10088 \
    SMESHERY_CONSOLE_AUTH=forwarded \
    SMESHERY_METRICS_LISTENER=0.0.0.0:10090
VOLUME /data
# The console, the metrics, and the public API.
EXPOSE 10088 10090 10092
HEALTHCHECK --interval=10s --start-period=2m CMD ["smeshery", "node", "wait", "--timeout=1s", "http://127.0.0.1:10090/readyz"]
# tini passes signals on, and reaps the processes that a crashed Postgres leaves.
ENTRYPOINT ["tini", "--", "smeshery"]
CMD ["standalone"]
