# What the scripts of this directory share. They run in the repository's root.
set -euo pipefail
shopt -s inherit_errexit
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

fail() { echo "images: $*" >&2 && exit 1; }

native=$(dpkg --print-architecture)
case ${ARCH:=$native} in
amd64) processor=x86_64 ;;
arm64) processor=aarch64 ;;
*) fail "ARCH is '$ARCH'; expected amd64 or arm64" ;;
esac
# A directory for each program, with the files of its layer.
programs=.build/images/$ARCH

reference() { echo "${REGISTRY:+$REGISTRY/}$1:${TAG:-dev}"; }
