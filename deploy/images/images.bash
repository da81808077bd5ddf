# What the scripts that call Docker share. They run in the repository's root. build and push need nothing but Docker
# and the old bash of macOS.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# The older builder can neither skip stages nor build for another architecture.
export DOCKER_BUILDKIT=1

fail() {
	echo "images: $*" >&2
	exit 1
}

all_images=(smeshery smeshery-operator smeshery-full smeshery-opencl)
native=$(docker version --format '{{.Server.Arch}}') || fail "Docker is required, and this user must be allowed to use it"
ARCH=${ARCH:-$native}
case $ARCH in
amd64) processor=x86_64 ;;
arm64) processor=aarch64 ;;
*) fail "ARCH is '$ARCH'; expected amd64 or arm64" ;;
esac

reference() { echo "${REGISTRY:+$REGISTRY/}$1:${TAG:-dev}"; }

# build_stage STAGE NAME [FLAG...] builds a stage of the Dockerfile. An argument whose variable is unset has its default.
build_stage() {
	# shellcheck disable=SC2086 # the variable has several flags
	docker build ${DOCKER_BUILD_FLAGS:-} --platform "linux/$ARCH" --target "$1" --tag "$2" "${@:3}" \
		--build-arg BASE_IMAGE --build-arg GO_IMAGE --build-arg GO_LDFLAGS \
		--build-arg OPENCL_DRIVERS --build-arg OPENCL_RELEASE .
}
