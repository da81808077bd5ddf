package harness

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// API is a client of a node's public JSON API. A call that fails also fails the test.
type API struct {
	// JSON is its address, as host:port.
	JSON string

	t *testing.T
	// process is nil if the node is restarted when it exits.
	process *Process
}

// requireRunning lets a wait fail as soon as the node has exited.
func (s *API) requireRunning() {
	s.t.Helper()
	if s.process != nil && s.process.exited() {
		s.t.Fatalf("the node exited: %v", s.process.Wait())
	}
}

// Answers reports whether the API is available.
func (s *API) Answers() bool {
	resp, err := http.Post("http://"+s.JSON+"/spacemesh.v2alpha1.NodeService/Status",
		"application/json", strings.NewReader("{}"))
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	return resp.StatusCode == http.StatusOK
}

// Ask calls a method of the public API.
func (s *API) Ask(method string, request, into any) {
	s.t.Helper()
	raw, err := json.Marshal(request)
	require.NoError(s.t, err)
	resp, err := http.Post("http://"+s.JSON+"/spacemesh.v2alpha1."+method, "application/json", bytes.NewReader(raw))
	require.NoError(s.t, err)
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	require.NoError(s.t, err)
	require.Equal(s.t, http.StatusOK, resp.StatusCode, "%s %s: %s", method, raw, body)
	require.NoError(s.t, json.Unmarshal(body, into), "%s", body)
}

// Status is the status of NodeService.
type Status struct {
	Applied uint32 `json:"appliedLayer"`
	Current uint32 `json:"currentLayer"`
}

// Status returns the current and the last applied layer.
func (s *API) Status() (st Status) {
	s.t.Helper()
	s.Ask("NodeService/Status", struct{}{}, &st)
	return st
}

// Layer is a layer as LayerService lists it.
type Layer struct {
	Number uint32 `json:"number"`
	Status string `json:"status"`
	Block  *struct {
		ID []byte `json:"id"`
	} `json:"block"`
	StateHash []byte `json:"stateHash"`
}

// HasBlock reports whether the layer has a block.
func (l *Layer) HasBlock() bool { return l.Block != nil && !bytes.Equal(l.Block.ID, make([]byte, 20)) }

// Layers lists applied layers.
func (s *API) Layers(from, to uint32) []Layer {
	s.t.Helper()
	var list struct{ Layers []Layer }
	s.Ask("LayerService/List", map[string]any{"startLayer": from, "endLayer": to, "limit": 100}, &list)
	return list.Layers
}

// Number is a 64-bit integer in JSON.
type Number uint64

// UnmarshalJSON implements json.Unmarshaler.
func (n *Number) UnmarshalJSON(raw []byte) error {
	v, err := strconv.ParseUint(string(bytes.Trim(raw, `"`)), 10, 64)
	*n = Number(v)
	return err
}

// Reward is a reward as RewardService lists it.
type Reward struct {
	Layer       uint32 `json:"layer"`
	Total       Number `json:"total"`
	LayerReward Number `json:"layerReward"`
	Coinbase    string `json:"coinbase"`
	Smesher     []byte `json:"smesher"`
}

// Rewards lists all rewards of some layers.
func (s *API) Rewards(from, to uint32) (all []Reward) {
	s.t.Helper()
	for {
		var page struct{ Rewards []Reward }
		s.Ask("RewardService/List", map[string]any{
			"startLayer": from, "endLayer": to, "limit": 100, "offset": fmt.Sprint(len(all)),
		}, &page)
		all = append(all, page.Rewards...)
		if len(page.Rewards) < 100 {
			return all
		}
	}
}

// SmeshersIn returns the identities with an ATX that was published in an epoch.
func (s *API) SmeshersIn(epoch uint32) map[string]int {
	s.t.Helper()
	out := make(map[string]int)
	seen := 0
	for {
		var page struct {
			Activations []struct {
				SmesherID []byte `json:"smesherId"`
			}
		}
		s.Ask("ActivationService/List", map[string]any{
			"startEpoch": epoch, "endEpoch": epoch, "limit": 100, "offset": fmt.Sprint(seen),
		}, &page)
		for _, a := range page.Activations {
			out[string(a.SmesherID)]++
		}
		seen += len(page.Activations)
		if len(page.Activations) < 100 {
			return out
		}
	}
}

// States returns the state roots of applied layers with ballots.
func (s *API) States() (out [][]byte) {
	s.t.Helper()
	for _, l := range s.Layers(QuickFirst, s.Status().Applied) {
		out = append(out, l.StateHash)
	}
	return out
}

// Account is one as AccountService lists it.
type Account struct {
	Current struct {
		Counter Number `json:"counter"`
		Balance Number `json:"balance"`
		Layer   uint32 `json:"layer"`
	} `json:"current"`
}

// Account returns an account that must exist.
func (s *API) Account(address string) Account {
	s.t.Helper()
	var list struct{ Accounts []Account }
	s.Ask("AccountService/List", map[string]any{"addresses": []string{address}, "limit": 1}, &list)
	require.Len(s.t, list.Accounts, 1)
	return list.Accounts[0]
}
