package test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/smeshery/smeshery/internal/testutil/checkpointtest"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
)

// TestRestored stops a network with AdminService.Recover, and restores a checkpoint that it created
// before. The checkpoint lacks the newest ATX of one identity, which must be preserved.
func TestRestored(t *testing.T) {
	const identities = 3
	s := newStandalone(t, "--identities", strconv.Itoa(identities))
	s.start()
	w := newWallets(t)
	w.data, w.api = s.dir, publicAPI(s)
	admin := v1.NewAdminServiceClient(s.operator())

	s.reach(quickFirst + 1)
	payer := strings.TrimSpace(s.cli("wallet", "address", "--data-dir", s.dir))
	w.transact("spawn")
	require.Eventually(t, func() bool { return len(s.smeshersIn(2)) == identities }, time.Minute, 100*time.Millisecond)
	layer := s.status().Applied
	file, err := snapshot(t, admin, layer)
	require.NoError(t, err)
	_, err = snapshot(t, admin, layer)
	require.ErrorContains(t, err, "already")
	file = withoutOne(t, file, 2)

	restore := s.status().Current + 1
	before := accountOf(t, file, wire.LayerID(restore), payer)
	require.Equal(t, uint64(1), before.NextNonce)
	_, err = admin.Recover(t.Context(), &v1.RecoverRequest{})
	require.NoError(t, err)
	<-s.drained
	require.NoError(t, s.cmd.Wait(), "it ends with status 0")
	s.cmd = nil

	asked := 0
	server := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, _ *http.Request) {
		asked++
		_, _ = out.Write(file)
	}))
	defer server.Close()
	s.args = append(s.args, "--recovery-uri", server.URL+"/snapshot", "--recovery-layer", strconv.Itoa(int(restore)))
	s.start()
	s.checkRestored(restore, payer, before)

	// All identities continue, including the one whose ATX was not in the checkpoint.
	began := 3 * uint32(quickPerEpoch)
	s.reach(began + 1)
	require.Eventually(t, func() bool { return len(s.smeshersIn(3)) == identities }, time.Minute, 100*time.Millisecond)
	for _, epoch := range []uint32{2, 3} {
		smeshers := s.smeshersIn(epoch)
		require.Len(t, smeshers, identities, "epoch %d", epoch)
		for _, n := range smeshers {
			require.Equal(t, 1, n)
		}
	}
	blocks := 0
	for _, l := range s.layers(restore, began+1) {
		if l.hasBlock() {
			blocks++
		}
	}
	require.Positive(t, blocks)
	require.Zero(t, s.malicious())

	// A repeat changes nothing, and does not download the file.
	require.Less(t, s.interrupt(), 5*time.Second)
	s.start()
	s.checkRestored(restore, payer, before)
	require.Equal(t, 1, asked)
}

// checkRestored requires the account's balance of the checkpoint plus later rewards.
func (s *standalone) checkRestored(restore uint32, address string, before wire.Account) {
	s.t.Helper()
	var info struct {
		Genesis uint32 `json:"effectiveGenesisLayer"`
	}
	s.ask("NetworkService/Info", struct{}{}, &info)
	require.Equal(s.t, restore-1, info.Genesis)
	a := s.account(address)
	earned := number(0)
	for _, r := range s.rewards(0, a.Current.Layer) {
		require.GreaterOrEqual(s.t, r.Layer, restore)
		earned += r.Total
	}
	require.Equal(s.t, number(before.Balance)+earned, a.Current.Balance)
	require.Equal(s.t, number(before.NextNonce), a.Current.Counter)
}

var privateAddress = regexp.MustCompile(`private (127\.0\.0\.1:\d+)`)

// operator connects to the private API with its token.
func (s *standalone) operator() *grpc.ClientConn {
	s.t.Helper()
	m := privateAddress.FindStringSubmatch(s.out.String())
	require.NotNil(s.t, m)
	return operatorAt(s.t, m[1], s.dir)
}

// operatorAt connects to the private API of a data directory's node.
func operatorAt(t *testing.T, address, dir string) *grpc.ClientConn {
	t.Helper()
	token, err := os.ReadFile(filepath.Join(dir, "private-api.token"))
	require.NoError(t, err)
	conn, err := grpc.NewClient(address, grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithPerRPCCredentials(bearer(token)))
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}

// bearer sends the token of the private API.
type bearer []byte

func (b bearer) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	return map[string]string{"authorization": "Bearer " + string(bytes.TrimSpace(b))}, nil
}

func (bearer) RequireTransportSecurity() bool { return false }

// snapshot requests a checkpoint.
func snapshot(t *testing.T, admin v1.AdminServiceClient, layer uint32) (file []byte, err error) {
	t.Helper()
	stream, err := admin.CheckpointStream(t.Context(), &v1.CheckpointStreamRequest{SnapshotLayer: layer, NumAtxs: 4})
	require.NoError(t, err)
	for {
		chunk, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			return file, nil
		}
		if err != nil {
			return nil, err
		}
		file = append(file, chunk.Data...)
	}
}

// withoutOne removes an ATX of an epoch from a checkpoint.
func withoutOne(t *testing.T, file []byte, epoch int) []byte {
	t.Helper()
	var all map[string]any
	numbers := json.NewDecoder(bytes.NewReader(file))
	numbers.UseNumber()
	require.NoError(t, numbers.Decode(&all))
	data := all["data"].(map[string]any)
	atxs := data["atxs"].([]any)
	i := slices.IndexFunc(atxs, func(a any) bool {
		return a.(map[string]any)["epoch"] == json.Number(strconv.Itoa(epoch))
	})
	require.GreaterOrEqual(t, i, 0)
	data["atxs"] = slices.Delete(atxs, i, i+1)
	out, err := json.Marshal(all)
	require.NoError(t, err)
	return out
}

func accountOf(t *testing.T, file []byte, restore wire.LayerID, text string) wire.Account {
	t.Helper()
	s, err := checkpointtest.Read(file, restore)
	require.NoError(t, err)
	of, err := address.Parse("standalone", text)
	require.NoError(t, err)
	i := slices.IndexFunc(s.Accounts, func(a wire.Account) bool { return a.Address == of })
	require.GreaterOrEqual(t, i, 0)
	return s.Accounts[i]
}
