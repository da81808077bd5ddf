package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/history/historytest"
	"github.com/smeshery/smeshery/app/importer"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/signing"
)

// changingNode records the requests that change it.
type changingNode struct {
	pb.UnimplementedActionServiceServer
	pb.UnimplementedNodeServiceServer
	mu       sync.Mutex
	imported []*pb.ImportKeyRequest
	resized  []*pb.SetUnitsRequest
}

// serve returns the commands for the node with a data directory.
func (n *changingNode) serve(t *testing.T, dir string) func(code int, args ...string) string {
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	server := grpc.NewServer()
	pb.RegisterActionServiceServer(server, n)
	pb.RegisterNodeServiceServer(server, n)
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(server.Stop)
	return commandsOf(t, "--api", listener.Addr().String(), "--data-dir", dir)
}

func (n *changingNode) ListIdentities(context.Context, *pb.ListIdentitiesRequest) (*pb.ListIdentitiesResponse, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	list := new(pb.ListIdentitiesResponse)
	for _, r := range n.imported {
		list.Identities = append(list.Identities,
			&pb.Identity{Id: r.Id, Signing: &pb.Signing{State: pb.SigningState_SIGNING_STATE_LISTENING}})
	}
	return list, nil
}

func (n *changingNode) ImportKey(_ context.Context, r *pb.ImportKeyRequest) (*pb.ImportKeyResponse, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if r.Transfer != nil {
		n.imported = append(n.imported, r)
	}
	return &pb.ImportKeyResponse{Imported: r.Transfer != nil, Ticket: "ticket"}, nil
}

func (n *changingNode) SetUnits(_ context.Context, r *pb.SetUnitsRequest) (*pb.SetUnitsResponse, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	reply := &pb.SetUnitsResponse{Confirmation: fmt.Sprint("to ", r.Units), Changes: []*pb.SizeChange{
		{Identity: "a.key", From: 16, To: r.Units, Bytes: 512 << 30, Location: "rack1:/d1/a"},
	}}
	if !r.DryRun {
		n.resized, reply.Action = append(n.resized, r), new(pb.Action)
	}
	return reply, nil
}

func TestIdentityPack_RealDirectory(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	old, file := t.TempDir(), filepath.Join(t.TempDir(), "farm.json")
	keys := filepath.Join(old, keyfile.Dir)
	historytest.RealNode(t, realCases, old)
	require.Contains(t, commandsOf(t)(exitError, "identity", "pack", old, "--out", file), "with --config or --preset")
	pack := func(code int, flag string) string {
		return commandsOf(t, "--config", realCases+"/config.json", "--name", "rack1", flag)(code,
			"identity", "pack", old)
	}
	require.Regexp(t, `local-c8f4760071 +2 +stest1\w+ +phase-30s .*/post\n`, pack(exitOK, "--dry-run"))
	require.NoError(t, os.WriteFile(file, []byte("notes"), 0o600))
	require.Contains(t, pack(exitError, "--out="+file), "use another name")
	require.Equal(t, []string{"local.key"}, filesIn(t, keys))
	require.NoError(t, os.Remove(file))

	require.Contains(t, pack(exitOK, "--out="+file), "wrote 1 identity")
	require.Equal(t, []string{"local.key.moved"}, filesIn(t, keys))
	// A supervisor has started the old node again, which generated a key.
	require.NoError(t, keyfile.Store(keys, keyfile.Identity{Name: keyfile.LocalName, Key: signing.NewKey([32]byte{})}))
	require.Contains(t, pack(exitOK, "--out="+file), "local.key is skipped")

	raw, err := os.ReadFile(file)
	require.NoError(t, err)
	var list struct{ Items []struct{ Kind string } }
	require.NoError(t, json.Unmarshal(raw, &list))
	require.Equal(t, []struct{ Kind string }{
		{"PersistentVolume"}, {"PersistentVolumeClaim"}, {"StoragePool"}, {"Secret"}, {"Secret"}, {"Identity"},
	}, list.Items)
	packed, err := importer.Unpack(raw)
	require.NoError(t, err)

	dir, node := t.TempDir(), new(changingNode)
	require.Contains(t, commandsOf(t, "--data-dir", dir)(exitError, "identity", "import", file), "a running node")
	require.NoError(t, os.Mkdir(filepath.Join(dir, keyfile.Dir), 0o700))
	command := node.serve(t, dir)
	require.Contains(t, command(exitError, "identity", "import", file), "not confirmed")
	require.Contains(t, command(exitOK, "identity", "import", file, "--yes"), "imported 1 identity")
	require.Contains(t, command(exitOK, "identity", "import", file), "they are unchanged")
	node.mu.Lock()
	defer node.mu.Unlock()
	require.Len(t, node.imported, 1)
	key, err := keyfile.SecretIn(filepath.Join(dir, keyfile.Dir)).Open(node.imported[0].Transfer.SealedKey,
		keyfile.Statement{Ticket: "ticket", Records: packed[0].Records})
	require.NoError(t, err)
	require.Equal(t, packed[0].Key.NodeID(), key.NodeID())
}

func TestIdentityUnits_AsksBeforeItDeletes(t *testing.T) {
	node := new(changingNode)
	command := node.serve(t, t.TempDir())
	require.Contains(t, command(exitError, "identity", "units", "8", "a"),
		"a.key: from 16 to 8 units; deletes the last 512 GiB of labels in rack1:/d1/a")
	require.Contains(t, command(exitOK, "identity", "units", "24", "a"), "adds 512 GiB")
	command(exitOK, "identity", "units", "8", "a", "--yes")
	node.mu.Lock()
	defer node.mu.Unlock()
	require.Len(t, node.resized, 2)
	require.Equal(t, []string{"to 24", "to 8"}, []string{node.resized[0].Confirmation, node.resized[1].Confirmation})
}
