package config

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCheck_StrictNetworksRunNoBeaconProtocol(t *testing.T) {
	const refused = "beacon.beacon-rounds-number): 4, but a network with the strict rules does not run the beacon"
	restart := []string{"--recovery-uri=https://example.org/checkpoint", "--recovery-layer=40"}
	for name, c := range map[string]struct {
		from     int
		flags    []string
		expected string
	}{
		"from the genesis":          {from: 1, expected: refused},
		"from the first ballots":    {from: 2, expected: refused},
		"from a restart":            {from: 9, flags: restart, expected: refused},
		"without the protocol":      {from: 1, flags: []string{"--beacon-rounds-number=0"}},
		"a switch":                  {from: 3},
		"a switch after a restart":  {from: 11, flags: restart},
		"a switch without a server": {from: 3, flags: []string{"--bootstrap-url="}, expected: "url): missing"},
	} {
		file := fmt.Sprintf(`{"preset":"fastnet","smeshery":{"rule-versions":{"%d":1}}}`, c.from)
		err := resolve(t, file, c.flags...).Check()
		if c.expected == "" {
			require.NoError(t, err, name)
		} else {
			require.ErrorContains(t, err, c.expected, name)
		}
	}
}
