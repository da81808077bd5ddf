package opencl

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"unsafe"

	"github.com/ebitengine/purego"
	"github.com/stretchr/testify/require"
)

// deploy/images/test-drivers sets these, and runs the tests among the files of a vendor's image.
var (
	icd   = flag.String("icd", "", "pattern of the file that names a vendor's driver")
	comgr = flag.String("comgr", "", "name of ROCm's library libamd_comgr")
	ocloc = flag.String("ocloc", "", "Intel's offline compiler")
)

// The loader would skip a driver that the dynamic linker does not find, or that lacks a library.
func TestImage_LoadsTheDriver(t *testing.T) {
	if *icd == "" {
		t.Skip("make e2e SUITE=kernels runs this test")
	}
	_, err := load()
	require.NoError(t, err)
	files, err := filepath.Glob(*icd)
	require.NoError(t, err)
	require.Len(t, files, 1)
	name, err := os.ReadFile(files[0])
	require.NoError(t, err)
	_, err = openLibrary(strings.TrimSpace(string(name)))
	require.NoError(t, err)
}

// eachLoop runs a test for each loop of the kernel and each target of a compiler.
func eachLoop(t *testing.T, tool string, targets []string, test func(_ *testing.T, options, target string)) {
	if tool == "" {
		t.Skip("make e2e SUITE=kernels runs this test")
	}
	for _, target := range targets {
		for _, loop := range loops {
			v := Variant{Gap: firstGap, Loop: loop}
			t.Run(target+", "+v.String(), func(t *testing.T) { test(t, v.options(), target) })
		}
	}
}

// The targets are Tiger Lake's integrated GPU, and Arc A-series.
func TestImage_CompilesForIntel(t *testing.T) {
	eachLoop(t, *ocloc, []string{"tgllp", "acm-g10"}, func(t *testing.T, options, target string) {
		dir := t.TempDir()
		require.NoError(t, os.WriteFile(filepath.Join(dir, "kernel.cl"), []byte(source), 0o600))
		compiler := exec.Command(*ocloc, "compile", "-file", "kernel.cl", "-device", target, "-options", options)
		compiler.Dir = dir
		out, err := compiler.CombinedOutput()
		require.NoError(t, err, "%s", out)
		binaries, err := filepath.Glob(filepath.Join(dir, "kernel*.bin"))
		require.NoError(t, err)
		require.NotEmpty(t, binaries, "%s", out)
	})
}

// The targets are Radeon VII, and the series RX 5000, 6000 and 7000. Unlike TestKernel_CompilesForAMD, this links the
// built-in functions, as the driver does.
func TestImage_CompilesForAMD(t *testing.T) {
	// The numbers are those of amd_comgr.h.
	const sourceKind, executableKind, openCL12 = 1, 8, 1
	const addHeaders, compileWithLibraries, generateCode, link = 1, 15, 6, 9
	targets := []string{"gfx906", "gfx1010", "gfx1030", "gfx1100"}
	eachLoop(t, *comgr, targets, func(t *testing.T, options, target string) {
		c := openComgr(t)
		text := c.create("create_data", sourceKind)
		c.call("set_data", text, uintptr(len(source)), c.text(source))
		c.call("set_data_name", text, c.text("kernel.cl"))
		set := c.create("create_data_set")
		c.call("data_set_add", set, text)
		info := c.create("create_action_info")
		c.call("action_info_set_language", info, openCL12)
		c.call("action_info_set_isa_name", info, c.text("amdgcn-amd-amdhsa--"+target))
		for _, action := range []uintptr{addHeaders, compileWithLibraries, generateCode, link} {
			flags := map[uintptr]string{compileWithLibraries: "-O3 " + options, generateCode: "-O3"}[action]
			c.setOptions(info, strings.Fields(flags))
			result := c.create("create_data_set")
			c.call("do_action", action, info, set, result)
			set = result
		}
		require.EqualValues(t, 1, c.create("action_data_count", set, executableKind))
	})
}

// comgrLibrary calls ROCm's compiler. All arguments are words.
type comgrLibrary struct {
	t      *testing.T
	opened uintptr
	pinned runtime.Pinner
}

func openComgr(t *testing.T) *comgrLibrary {
	opened, err := openLibrary(*comgr)
	require.NoError(t, err)
	c := &comgrLibrary{t: t, opened: opened}
	t.Cleanup(c.pinned.Unpin)
	return c
}

func (c *comgrLibrary) call(name string, args ...uintptr) {
	var function func(a, b, c, d uintptr) int32
	purego.RegisterLibFunc(&function, c.opened, "amd_comgr_"+name)
	args = append(args, 0, 0, 0, 0)
	require.Zero(c.t, function(args[0], args[1], args[2], args[3]), name)
}

// create calls a function whose last argument points to its result.
func (c *comgrLibrary) create(name string, args ...uintptr) uintptr {
	result := new(uintptr)
	c.call(name, append(args, c.address(unsafe.Pointer(result)))...)
	return *result
}

func (c *comgrLibrary) setOptions(info uintptr, options []string) {
	list := make([]uintptr, len(options)+1)
	for i, option := range options {
		list[i] = c.text(option)
	}
	c.call("action_info_set_option_list", info, c.address(unsafe.Pointer(&list[0])), uintptr(len(options)))
}

func (c *comgrLibrary) text(s string) uintptr {
	return c.address(unsafe.Pointer(&[]byte(s + "\x00")[0]))
}

func (c *comgrLibrary) address(p unsafe.Pointer) uintptr {
	c.pinned.Pin(p)
	return uintptr(p)
}
