package postworker

import (
	"fmt"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

func TestTemperatures(t *testing.T) {
	hwmon := make(fstest.MapFS)
	for i, sensor := range [][2]string{
		{"k10temp", "61250"}, {"amdgpu", ""}, {"amdgpu", "70000"}, {"drivetemp", "30000"},
	} {
		hwmon[fmt.Sprintf("hwmon%d/name", i)] = &fstest.MapFile{Data: []byte(sensor[0] + "\n")}
		hwmon[fmt.Sprintf("hwmon%d/temp1_input", i)] = &fstest.MapFile{Data: []byte(sensor[1] + "\n")}
	}
	require.Equal(t, map[string]float64{"CPU 0": 61.25, "GPU 1": 70}, temperatures(hwmon))
}
