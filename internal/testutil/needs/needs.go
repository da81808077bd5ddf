package needs

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"
)

// noSkip is the variable that turns a skip for something missing into a failure.
const noSkip = "SMESHERY_TEST_NO_SKIP"

// Time skips under -short. It marks a test that starts a whole node, or takes more than two seconds of CPU time.
func Time(tb testing.TB) {
	tb.Helper()
	if testing.Short() {
		tb.Skip("runs only without -short") // scripts/long-tests looks for this text
	}
}

// Suite skips without the build tag e2e. It marks a test that needs an idle machine for minutes, or gigabytes of
// memory. The tag is not on the test's file, so that go vet and gopls see that file without any flag.
func Suite(tb testing.TB) {
	tb.Helper()
	if !e2e {
		tb.Skip("runs only with -tags e2e; see make e2e")
	}
	Time(tb)
}

// Root marks a test that mounts file systems, creates namespaces, or gives files to other users.
func Root(tb testing.TB) {
	tb.Helper()
	Time(tb)
	if os.Geteuid() != 0 || !mayMount() {
		Missing(tb, "root with CAP_SYS_ADMIN")
	}
}

// mayMount is false for the root of an ordinary container.
func mayMount() bool {
	const capSysAdmin = 1 << 21
	status, _ := os.ReadFile("/proc/self/status") // only Linux has it
	match := regexp.MustCompile(`CapEff:\s*(\w+)`).FindSubmatch(status)
	if match == nil {
		return false
	}
	capabilities, err := strconv.ParseUint(string(match[1]), 16, 64)
	return err == nil && capabilities&capSysAdmin != 0
}

// Programs marks a test that starts programs, which it names by their paths or finds in the PATH.
func Programs(tb testing.TB, names ...string) {
	tb.Helper()
	Time(tb)
	for _, name := range names {
		if _, err := exec.LookPath(name); err != nil {
			Missing(tb, "the program "+name)
		}
	}
}

// OpenCL marks a test that computes on PoCL, the driver that presents the CPU as an OpenCL device.
func OpenCL(tb testing.TB) {
	tb.Helper()
	Time(tb)
	drivers, isSet := os.LookupEnv("OCL_ICD_VENDORS")
	if !isSet {
		drivers = "/etc/OpenCL/vendors"
	}
	if _, err := os.Stat(filepath.Join(drivers, "pocl.icd")); err != nil {
		Missing(tb, "the OpenCL driver PoCL")
	}
}

// Missing ends a test because the machine lacks something, such as "loop devices".
func Missing(tb testing.TB, what string) {
	tb.Helper()
	if os.Getenv(noSkip) != "" {
		tb.Fatalf("needs %s, and %s is set", what, noSkip)
	}
	tb.Skipf("needs %s", what)
}
