package storage

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// unavailableReason returns the message about an identity's data.
func (q *testQueue) unavailableReason(t *testing.T, n byte) (text string) {
	t.Helper()
	id := node(n)
	require.NoError(t, q.db.QueryRow(t.Context(),
		"SELECT coalesce((SELECT unavailable_reason FROM post_data WHERE node_id = $1), '')", id[:]).Scan(&text))
	return text
}

func (q *testQueue) events(t *testing.T) (n int) {
	t.Helper()
	require.NoError(t,
		q.db.QueryRow(t.Context(), "SELECT count(*) FROM outbox WHERE subject LIKE '%init_failed'").Scan(&n))
	return n
}

func TestAnnounce_LostDataIsNotReinitializedByItself(t *testing.T) {
	const place = "host:/post"
	here := announcement{Disk: "disk", Place: place, Copies: copiesOf(data(1), data(2))}
	damaged := here
	damaged.Copies = append(copiesOf(data(2)), invalidCopy(1, "postdata_metadata.json: unexpected end"))
	partial := here
	partial.Copies = copiesOf(data(1), data(2))
	partial.Copies[0].Data.Complete = false
	partial.Copies[0].Flaw = "postdata_1.bin is missing"
	for name, c := range map[string]struct {
		then announcement
		says string
		lost uint32
	}{
		"disk not mounted": {announcement{Place: place}, "no longer mounted", 2},
		"another disk mounted": {
			announcement{Disk: "other", Place: place, Copies: copiesOf(data(9))}, "no longer mounted", 2,
		},
		"directory missing": {
			announcement{Disk: "disk", Place: place, Copies: copiesOf(data(2))}, "missing from its disk", 0,
		},
		"metadata damaged": {damaged, "postdata_metadata.json", 0},
		"file missing":     {partial, "postdata_1.bin is missing", 0},
	} {
		t.Run(name, func(t *testing.T) {
			q := queue(t, Config{})
			q.smeshes(t, 1, 0, false)
			q.smeshes(t, 2, 0, false)
			announce := func(r announcement) contract.AnnounceReply {
				reply, err := q.Announce(t.Context(), r)
				require.NoError(t, err)
				return reply
			}
			require.Empty(t, announce(here).Elsewhere)
			require.Equal(t, c.lost, announce(c.then).Lost)
			require.Contains(t, q.unavailableReason(t, 1), c.says)
			mayLackLabels := name != "metadata damaged"
			require.Equal(t, mayLackLabels, strings.Contains(q.unavailableReason(t, 1), "smeshery identity initialize"))
			require.NoError(t, q.Reconcile(t.Context(), new(Requests)))
			reported := q.events(t)
			require.NotZero(t, reported)
			announce(c.then)
			require.Equal(t, reported, q.events(t), "once is enough")
			_, known, err := q.Info(t.Context(), node(1))
			require.NoError(t, err)
			require.False(t, known)

			_, err = q.Submit(t.Context(), contract.PostInit, node(1),
				protobuf.MustMarshal(&contract.PostInitInput{Units: 1}), 0, false)
			require.NoError(t, err)
			for _, disk := range []string{"disk", "other", "new"} {
				require.Nil(t, q.takeOne(t, "w", disk, contract.PostInit), disk)
			}
			q.exec(t, "DELETE FROM disks WHERE place = name || ':'") // those that takeOne has added

			announce(here) // available again
			require.Empty(t, q.unavailableReason(t, 1))
			_, known, err = q.Info(t.Context(), node(1))
			require.NoError(t, err)
			require.True(t, known)
			require.ErrorIs(t, q.Reinitialize(t.Context(), node(1)), ErrComplete)

			announce(c.then)
			require.NoError(t, q.Reinitialize(t.Context(), node(1)))
			announce(c.then)
			require.Empty(t, q.unavailableReason(t, 1))
			_, err = q.Submit(t.Context(), contract.PostProve, node(1), challenge(1), time.Hour, false)
			require.NoError(t, err)
			disk := "disk"
			if c.lost > 0 {
				disk = "new" // the old one is lost
			}
			task := q.takeOne(t, "w", disk, contract.PostInit)
			require.NotNil(t, task)
			var in contract.PostInitInput
			require.NoError(t, protobuf.Unmarshal(task.Input, &in))
			require.Equal(t, contract.PostInitInput{Commitment: data(1).Commitment, Units: 1, Rank: in.Rank}, in)
			d := data(1)
			require.NoError(t, q.Finish(t.Context(), done(task, &d)))
			_, known, err = q.Info(t.Context(), node(1))
			require.NoError(t, err)
			require.True(t, known)
			var units int64
			require.NoError(t, q.db.QueryRow(t.Context(), "SELECT units FROM initializations").Scan(&units))
			require.EqualValues(t, data(1).Units, units)
			require.NotNil(t, q.takeOne(t, "w", disk, contract.PostProve), "the proof that waited")
		})
	}
}

// Labels are not made again on another disk because theirs is missing, and data that was
// moved to another disk is used there.
func TestAnnounce_DisksComeAndGo(t *testing.T) {
	q := queue(t, Config{})
	announce := func(r announcement) contract.AnnounceReply {
		reply, err := q.Announce(t.Context(), r)
		require.NoError(t, err)
		return reply
	}
	announce(announcement{Disk: "disk", Place: "a:/post"})
	_, err := q.Submit(t.Context(), contract.PostInit, node(1), protobuf.MustMarshal(&contract.PostInitInput{Units: 1}),
		0, false)
	require.NoError(t, err)
	task := q.takeOne(t, "w", "disk", contract.PostInit)
	_, err = q.Renew(t.Context(), task.worker.Process(),
		[]contract.Heartbeat{{ID: task.ID, Attempt: task.Attempt, Done: 5, Total: 64}})
	require.NoError(t, err)
	require.NoError(t, q.Finish(t.Context(), task.end(contract.TaskRetry, "input/output error")))
	require.EqualValues(t, 1, announce(announcement{Place: "a:/post"}).Lost)
	require.Contains(t, q.unavailableReason(t, 1), "no longer mounted")
	require.Nil(t, q.takeOne(t, "w", "new", contract.PostInit))
	begun := data(1)
	begun.Complete, begun.Nonce = false, nil
	unfinished := announcement{
		Disk: "disk", Place: "a:/post", Copies: []contract.Copy{{Data: begun, Flaw: "postdata_0.bin is too short"}},
	}
	announce(unfinished)
	require.Empty(t, q.unavailableReason(t, 1), "an interrupted initialization resumes")
	task = q.takeOne(t, "w", "disk", contract.PostInit)
	require.NotNil(t, task)
	d := data(1)
	require.NoError(t, q.Finish(t.Context(), done(task, &d)))

	// Two workers share the disk; one of them loses it.
	announce(announcement{Disk: "disk", Place: "b:/post", Copies: copiesOf(d)})
	announce(announcement{Place: "a:/post"})
	require.Empty(t, q.unavailableReason(t, 1))
	announce(announcement{Place: "b:/post"})
	require.NotEmpty(t, q.unavailableReason(t, 1))
	require.Empty(t, q.announce(t, "copy", "c:/post", d).Elsewhere)
	require.Empty(t, q.unavailableReason(t, 1))
	reply := announce(announcement{Disk: "disk", Place: "b:/post", Copies: copiesOf(d)})
	require.Equal(t, []wire.NodeID{node(1)}, reply.Elsewhere)
}

func TestAnnounce_PendingDataIsNotMissing(t *testing.T) {
	q := queue(t, Config{})
	q.smeshes(t, 1, 0, false)
	q.smeshes(t, 2, 0, false)
	for _, r := range []announcement{
		{Disk: "disk", Place: "a:/post", Copies: copiesOf(data(1), data(2))},
		{Disk: "disk", Place: "a:/post", Pending: []wire.NodeID{node(1)}},
	} {
		_, err := q.Announce(t.Context(), r)
		require.NoError(t, err)
	}
	require.Empty(t, q.unavailableReason(t, 1))
	require.Contains(t, q.unavailableReason(t, 2), "missing from its disk (a:/post)")
}

// Data with another commitment than the identity's ATXs is neither completed nor made again.
func TestReinitialize_UsesCommitmentOfATXs(t *testing.T) {
	q, id, bound := queue(t, Config{}), node(1), wire.ATXID{0xaa}
	_, err := q.db.Exec(t.Context(),
		`INSERT INTO atxs (seq, id, publish_epoch, node_id, coinbase, weight, base_height, tick_count, sequence,
			vrf_nonce, effective_units, received, validity, version, commitment)
		VALUES (1, $1, 1, $2, $3, 0, 0, 0, 0, 0, 1, 0, 0, 1, $1)`,
		bound[:], id[:], make([]byte, 24))
	require.NoError(t, err)
	r := announcement{Disk: "disk", Place: "host:/post", Copies: copiesOf(data(1))}
	r.Copies[0].Data.Complete = false
	_, err = q.Announce(t.Context(), r)
	require.NoError(t, err)
	require.ErrorIs(t, q.Reinitialize(t.Context(), id), ErrCommitment)
	running, err := q.Submit(t.Context(), contract.PostInit, id,
		protobuf.MustMarshal(&contract.PostInitInput{Units: 1}), 0, false)
	require.NoError(t, err)
	require.NotNil(t, q.takeOne(t, "w", "disk", contract.PostInit))
	require.NoError(t, q.Reap(t.Context()))
	var reason string
	require.NoError(t, q.db.QueryRow(t.Context(), "SELECT error FROM tasks WHERE id = $1 AND state = 'failed'",
		running.ID).Scan(&reason))
	require.Contains(t, reason, "does not match")

	r.Copies = nil // its operator has removed it
	_, err = q.Announce(t.Context(), r)
	require.NoError(t, err)
	require.NoError(t, q.Reinitialize(t.Context(), id))
	require.NoError(t, q.Reap(t.Context()))
	var in contract.PostInitInput
	require.NoError(t, protobuf.Unmarshal(q.takeOne(t, "w", "disk", contract.PostInit).Input, &in))
	require.Equal(t, bound, in.Commitment)
}
