# What the checks share that run containers.
source "$(dirname "${BASH_SOURCE[0]}")/images.bash"
shopt -s inherit_errexit
mkdir -p .build

say() { printf 'images: %(%T)T %s\n' -1 "$*"; }

# prints PATTERN COMMAND... reports whether a line of the command's output matches. It leaves the output in $output.
prints() {
	output=$("${@:2}" 2>&1) || :
	grep -qE -- "$1" <<<"$output"
}

# says PATTERN COMMAND... fails unless a line of the command's output matches.
says() { prints "$@" || fail "expected '$1' of ${*:2}, got: $output"; }

# eventually WHAT COMMAND... repeats a command until it succeeds, for at most ten minutes.
eventually() {
	local deadline=$((SECONDS + 600))
	output=''
	until "${@:2}"; do
		((SECONDS < deadline)) || fail "timeout: expected that $1${output:+; got: $output}"
		sleep 3
	done
	say "$1"
}

# A row of smeshery identity list whose identity signs, and has a reward.
rewarded_row=' active .* [0-9.]*[1-9][0-9.]* SMH +[0-9.]+ SMH'
