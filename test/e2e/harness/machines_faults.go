package harness

import (
	"bytes"
	"fmt"
	"net"
	"os/exec"
	"sync"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
)

// The faults of Machines. The machine stays connected to NATS and Postgres in all of them.
const (
	UplinkCut   Fault = "uplink-cut"
	ClockBehind Fault = "clock-behind"
	ClockAhead  Fault = "clock-ahead"
	LogNotRead  Fault = "log-not-read"
	HungActor   Fault = "hung-actor"
)

// Inject lets a fault of the machine that leads consensus last until repair is called.
func (m *Machines) Inject(fault Fault) (repair func()) {
	m.t.Helper()
	victim := m.leader()
	m.t.Logf("%s: %s at %s", fault, victim.name, time.Now().Format(time.TimeOnly))
	switch fault {
	case UplinkCut:
		return m.cutUplink(victim)
	case ClockBehind:
		return m.shiftClock(victim, -time.Minute)
	case ClockAhead:
		return m.shiftClock(victim, time.Minute)
	case LogNotRead:
		return victim.stallLog()
	default:
		require.Equal(m.t, HungActor, fault)
		return m.hangProposals(victim)
	}
}

func (m *Machines) leader() *machine {
	const query = "SELECT split_part(holder, '/', 1) FROM consensus.lease"
	name, err := store.Query[string](m.t.Context(), m.admin, query).One()
	require.NoError(m.t, err)
	if name == m.machines[0].name {
		return m.machines[0]
	}
	require.Equal(m.t, m.machines[1].name, name)
	return m.machines[1]
}

func (m *Machines) shiftClock(of *machine, shift time.Duration) (repair func()) {
	of.clock.Shift(shift)
	require.WithinDuration(m.t, time.Now().Add(shift), ClockAt(m.t, of.metrics), 5*time.Second)
	return func() { of.clock.Shift(0) }
}

// cutUplink drops the packets of a machine to the PoET, the bootstrap server, the peer and the other machine.
func (m *Machines) cutUplink(of *machine) (repair func()) {
	port := func(address string) string {
		_, port, err := net.SplitHostPort(address)
		require.NoError(m.t, err)
		return port
	}
	table := fmt.Sprint("table ip machine", of.group)
	OutputOf(m.t, exec.Command("nft", fmt.Sprintf(`%s { chain cut { type filter hook output priority 0;
		meta skgid %d tcp dport {%s, %s, %s, %s, %s} counter drop; tcp sport %s drop; }; }`,
		table, of.group, port(m.uplink.p2p), port(m.uplink.poet), port(m.uplink.bootstrap),
		port(m.machines[0].p2p), port(m.machines[1].p2p), port(of.p2p))))
	return func() {
		require.Regexp(m.t, "counter packets [1-9]", OutputOf(m.t, exec.Command("nft", "list "+table)))
		OutputOf(m.t, exec.Command("nft", "delete "+table))
	}
}

// stallLog stops reading the log, and fills its pipe.
func (at *machine) stallLog() (repair func()) {
	const moreThanThePipeHolds = 1 << 17
	at.reading.Lock()
	var filling sync.WaitGroup
	filling.Go(func() { _, _ = at.output.Write(bytes.Repeat([]byte{'\n'}, moreThanThePipeHolds)) })
	return func() {
		at.reading.Unlock()
		filling.Wait()
	}
}

// hangProposals makes one statement hang, with which the machine's consensus builds its proposals. All its other
// statements work, and so does the same statement of the other machine.
func (m *Machines) hangProposals(of *machine) (repair func()) {
	execute := func(statement string) {
		_, err := m.admin.Exec(m.t.Context(), statement)
		require.NoError(m.t, err)
	}
	execute(fmt.Sprintf(`
		CREATE SCHEMA fault;
		CREATE TABLE fault.lasting AS SELECT true;
		CREATE SEQUENCE fault.hangs;
		CREATE FUNCTION fault.hang() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$ BEGIN
			PERFORM nextval('fault.hangs');
			WHILE EXISTS (SELECT FROM fault.lasting) LOOP PERFORM pg_sleep(0.5); END LOOP;
			RETURN NULL;
		END $$;
		CREATE TRIGGER hang BEFORE INSERT ON consensus.built
			WHEN (starts_with(current_setting('application_name'), '%s')) EXECUTE FUNCTION fault.hang()`, of.name))
	return func() {
		hasHung, err := store.Query[bool](m.t.Context(), m.admin, "SELECT is_called FROM fault.hangs").One()
		require.NoError(m.t, err)
		require.True(m.t, hasHung)
		execute("DELETE FROM fault.lasting")
	}
}
