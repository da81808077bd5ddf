package version

import (
	"runtime/debug"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestResolve_EveryWayOfBuilding(t *testing.T) {
	const hash = "0123456789abcdef0123456789abcdef01234567"
	stamped := func(version, sum string, settings ...debug.BuildSetting) *debug.BuildInfo {
		return &debug.BuildInfo{Main: debug.Module{Version: version, Sum: sum}, Settings: settings}
	}
	revision, clean := debug.BuildSetting{Key: "vcs.revision", Value: hash}, debug.BuildSetting{
		Key: "vcs.modified", Value: "false",
	}
	modified := debug.BuildSetting{Key: "vcs.modified", Value: "true"}
	devel := next + "-devel"
	for name, c := range map[string]struct {
		release, commit, archive string
		stamp                    *debug.BuildInfo
		want                     Info
	}{
		"make build": {
			"", hash + "+modified", "$Format:%H %D$", stamped("(devel)", ""), Info{devel, hash + "+modified"},
		},
		"make build of a release": {"v1.2.3", hash, "$Format:%H %D$", stamped("(devel)", ""), Info{"v1.2.3", hash}},
		"go build": {
			"", "", "$Format:%H %D$", stamped("v0.0.0-20260102030405-0123456789ab", "", revision, clean),
			Info{devel, hash},
		},
		"go build, changed files": {
			"", "", "$Format:%H %D$", stamped("v0.0.0-20260102030405-0123456789ab+dirty", "", revision, modified),
			Info{devel, hash + "+modified"},
		},
		"go install of a release": {"", "", "$Format:%H %D$", stamped("v1.2.3", "h1:x="), Info{"v1.2.3", "h1:x="}},
		"go install of a commit": {
			"", "", "$Format:%H %D$", stamped("v1.2.4-0.20260102030405-0123456789ab", "h1:x="),
			Info{devel, "0123456789ab"},
		},
		"tarball": {"", "", hash + " HEAD -> main", stamped("(devel)", ""), Info{devel, hash}},
		"tarball of a release": {
			"", "", hash + " HEAD -> main, tag: v1.2.3, origin/main", stamped("(devel)", ""), Info{"v1.2.3", hash},
		},
		"clone with -buildvcs=false":  {"", "", "$Format:%H %D$", stamped("(devel)", ""), Info{devel, ""}},
		"without any build info left": {"", "", "", &debug.BuildInfo{}, Info{devel, ""}},
	} {
		require.Equal(t, c.want, resolve(c.release, c.commit, c.archive, c.stamp), name)
	}
}

// A test binary has the executable's hash as commit, or a git commit.
func TestGet_IsNeverEmpty(t *testing.T) {
	require.NotContains(t, Get().Version, "(devel)")
	require.Regexp(t, `^(sha256:[0-9a-f]{64}|[0-9a-f]{40}(\+modified)?)$`, Get().Commit)
}
