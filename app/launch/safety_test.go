package launch

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCreate_RefusesWeakParametersInPublic(t *testing.T) {
	public := func(args string) Options {
		o := options(t, strings.Fields(args)...)
		o.Services.Host = "net.example"
		return o
	}
	for args, expected := range map[string]string{
		"--post-labels-per-unit 1024":                                     "needs only 64 KiB",
		"--post-pow-difficulty " + strings.Repeat("f", 64):                "proof of work",
		`{"smeshing":{"smeshing-opts":{"smeshing-opts-scrypt":{"n":2}}}}`: "cheap to compute",
		"--post-k1 37": "part of the data",
		"--post-k3 1":  "only 1 of 37",
	} {
		o := public(args)
		require.ErrorContains(t, refusal(t, o), expected)
		o.Test = true
		n, _ := create(t, o)
		require.Contains(t, strings.Join(n.Notes, "\n"), expected)
	}
	for _, args := range []string{"", "--post-labels-per-unit 67108864 --post-min-numunits 1"} {
		n, _ := create(t, public(args))
		require.Empty(t, weaknesses(&n.Params.Post))
	}
}

func TestCreate_ForGoSpacemeshStatesTheCost(t *testing.T) {
	o := options(t)
	o.GoSpacemesh = true
	n, _ := create(t, o)
	require.NotContains(t, string(n.public), `"smeshery"`)
	require.Contains(t, strings.Join(n.Notes, "\n"), "a thousandth of the data")
}

func TestCreate_ForGoSpacemeshRefusesOtherLabels(t *testing.T) {
	o := options(t, `{"smeshing":{"smeshing-opts":{"smeshing-opts-scrypt":{"n":16384}}}}`)
	o.GoSpacemesh = true
	require.ErrorContains(t, refusal(t, o), "cancel any identity")
	o.Test = true
	create(t, o)
}

func TestCreate_OnlyNetworksForGoSpacemeshRunTheBeaconProtocol(t *testing.T) {
	for _, preset := range []string{"--preset=fastnet", "--preset=testnet"} {
		n, _ := create(t, options(t, preset))
		require.Zero(t, n.Params.Beacon.RoundsNumber)

		mixed := options(t, preset)
		mixed.GoSpacemesh = true
		mixed.Test = true
		n, _ = create(t, mixed)
		require.Positive(t, n.Params.Beacon.RoundsNumber)
	}
	enabled := options(t, "--preset=fastnet", "--beacon-rounds-number=2")
	require.ErrorContains(t, refusal(t, enabled), "the beacon protocol; set it to 0")
}
