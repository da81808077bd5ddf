# Selects the compilers for ARCH, by default for this machine. The scripts randomx and compile need Debian, and run in
# the repository's root: in the Dockerfile, and for make kind on the machine itself.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
umask 022

fail() {
	echo "images: $*" >&2
	exit 1
}

native=$(dpkg --print-architecture)
ARCH=${ARCH:-$native}
case $ARCH in
amd64) processor=x86_64 ;;
arm64) processor=aarch64 ;;
*) fail "the architecture is '$ARCH'; expected amd64 or arm64" ;;
esac

export GOOS=linux GOARCH=$ARCH CGO_ENABLED=1
# The compiler's name is a key of Go's cache, so the native compiler keeps the name that make build uses.
compiler_package=g++
if [[ $ARCH != "$native" ]]; then
	compiler_package=g++-${processor/_/-}-linux-gnu
	export CC=$processor-linux-gnu-gcc CXX=$processor-linux-gnu-g++
fi

# The source of Debian's librandomx0, which has no static library.
randomx_version=1.1.10
randomx_sha256=051cee65700a10adef84e7946416068bc805757683378a854a1b168ec18da783
# Go notices a library with a new name, but not one with new content. So the name depends on how it is built.
randomx_recipe=$(cat deploy/images/{randomx,randomx.patch} | sha256sum | cut -c-12)
randomx_dir=.build/randomx/$ARCH-$randomx_version-$randomx_recipe
