//go:build !windows

package config

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCheck_RefusesPathsOfWindows(t *testing.T) {
	const refusal = "as on Windows"
	file := `{"smeshing": {"smeshing-opts": {"smeshing-opts-datadir": "D:\\farm\\post1"}}}`
	require.ErrorContains(t, resolve(t, file).Check(), refusal)
	for _, flag := range []string{"--post-dir", "--data-dir", "--disk", "--disk-root", "--log-file", "--p2p-key-file"} {
		for _, path := range []string{`D:\farm`, "d:/farm", "D:", `\\nas\farm`, `.\farm`} {
			require.ErrorContains(t, resolve(t, "{}", flag, path).Check(), refusal, "%s %s", flag, path)
		}
	}
	for _, path := range []string{"/mnt/d1", "post", "/mnt/pci-0000:00:17.0/post", "s3://bucket/keys", "http://a:80/"} {
		require.False(t, IsWindowsPath(path), path)
	}
}

func TestCheck_KnowsEverySettingWithAPath(t *testing.T) {
	describesPath := regexp.MustCompile(`^(file|log file|directory|data directory)\b|(PEM|key|token) file\b`)
	for _, s := range Table() {
		if describesPath.MatchString(s.Help) {
			require.Regexp(t, pathSetting, s.Path)
		}
	}
}
