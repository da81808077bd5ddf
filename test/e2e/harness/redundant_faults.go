package harness

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
)

// Fault is what happens to one process of a Redundant node.
type Fault string

// The faults. A server that is cut from its own kind is also cut from its clients.
const (
	Killed              Fault = "killed"
	Frozen              Fault = "frozen"
	FrozenInTransaction Fault = "frozen-in-transaction"
	CutFromNATS         Fault = "cut-from-nats"
	CutFromPostgres     Fault = "cut-from-postgres"
	ReadOnly            Fault = "read-only"
	HungKeys            Fault = "hung-keys"
)

// Inject lets a fault last until repair is called. name is a replica, a NATS server, "primary" or "standby".
func (r *Redundant) Inject(name string, fault Fault) (repair func()) {
	r.t.Helper()
	p := r.replicas[name]
	switch {
	case name == "primary":
		return r.failDatabase(r.primary, fault)
	case name == "standby":
		return r.failDatabase(r.standby(), fault)
	case fault == Killed:
		r.signal(name, syscall.SIGKILL)
		r.stopOne[name]()
		return func() { r.supervise(name) }
	case fault == Frozen:
		return r.Freeze(name)
	case fault == FrozenInTransaction:
		return r.freezeInTransaction(name)
	case fault == ReadOnly:
		return r.readOnly(name)
	case fault == HungKeys:
		detach := smalldisk.Hang(r.t, filepath.Join(r.dirOf(name), keyfile.Dir))
		return func() { detach(); r.Kill(name) } // as its liveness probe does
	case fault == CutFromPostgres:
		return r.cut(r.address(p.client, firstDatabase), r.address(p.client, secondDatabase))
	case p != nil:
		return r.cut(r.address(p.client, 0) + "/30")
	}
	server := int(name[len(name)-1] - '0')
	return r.cut(append(r.addressesOf(server), r.address(routeClients+server-1, 0)+"/30")...)
}

// addressesOf returns the addresses of a server for all clients.
func (r *Redundant) addressesOf(server int) (all []string) {
	for client := range clients {
		all = append(all, r.address(client, server))
	}
	return all
}

// cut drops all packets from and to addresses.
func (r *Redundant) cut(addresses ...string) (repair func()) {
	table := fmt.Sprint("table ip node", r.number)
	OutputOf(r.t, exec.Command("nft", fmt.Sprintf(
		"%s { chain cut { type filter hook input priority 0; ip daddr {%[2]s} drop; ip saddr {%[2]s} drop; }; }",
		table, strings.Join(addresses, ","))))
	return func() { OutputOf(r.t, exec.Command("nft", "delete "+table)) }
}

// readOnly covers the directory of a process with a read-only mount, and fails its writes to files that are open.
func (r *Redundant) readOnly(name string) (repair func()) {
	dir := r.dirOf(name)
	OutputOf(r.t, exec.Command("mount", "-o", "bind,ro", dir, dir))
	r.limitFiles("0", r.find(name))
	return func() {
		require.NoError(r.t, unix.Unmount(dir, unix.MNT_DETACH))
		r.limitFiles("unlimited", r.find(name))
	}
}

// limitFiles sets the size beyond which writes fail. Root may lack the capability to do that for another user.
func (r *Redundant) limitFiles(size string, pids ...int) {
	for _, pid := range pids {
		var owner unix.Stat_t
		if unix.Stat(fmt.Sprint("/proc/", pid), &owner) != nil {
			continue
		}
		cmd := exec.Command("prlimit", "--pid", strconv.Itoa(pid), "--fsize="+size+":")
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: owner.Uid, Gid: owner.Gid}}
		if out, err := cmd.CombinedOutput(); pid == pids[0] { // children may be exiting
			require.NoError(r.t, err, "%s", out)
		}
	}
}

// freezeInTransaction stops the next transaction of a layer after it has locked its lease, and freezes its process.
func (r *Redundant) freezeInTransaction(name string) (resume func()) {
	service := serviceOf(name)
	table := service + "." + map[string]string{"activation": "audit", "consensus": "built", "state": "rewards"}[service]
	require.NoError(r.t, store.InTx(r.t.Context(), r.databases[r.primary].admin, func(tx pgx.Tx) error {
		_, err := tx.Exec(r.t.Context(), "LOCK "+table+" IN SHARE MODE")
		holders := r.Count("(SELECT DISTINCT holder FROM " + service + ".lease) AS h")
		require.Eventually(r.t, func() bool {
			return r.Count("pg_locks WHERE NOT granted AND relation = $1::regclass", table) >= holders
		}, RedundantLayer, 50*time.Millisecond)
		resume = r.Freeze(name)
		return err
	}))
	return resume
}
