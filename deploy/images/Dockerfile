# Makes /layer.tar, all of an image but its program. Nothing of the base image gets there.
ARG BASE_IMAGE=debian:12-slim
FROM $BASE_IMAGE
COPY rootfs /
ARG ARCH
ARG PACKAGES
RUN bash /rootfs "$ARCH" $PACKAGES
