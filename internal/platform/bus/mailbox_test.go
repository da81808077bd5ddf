package bus

import (
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func sizeOf(all []*inbound) (sum int) {
	for _, in := range all {
		sum += len(in.msg.Data)
	}
	return sum
}

func TestMailbox_MatchesModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		q := Queue{
			Length: rapid.IntRange(1, 20).Draw(t, "length"), Bytes: rapid.IntRange(1, 60).Draw(t, "bytes"),
			Batch: rapid.IntRange(1, 5).Draw(t, "batch"), DropOldest: rapid.Bool().Draw(t, "policy"),
		}
		var want []*inbound
		m, lost := newMailbox(q), map[bool]int{}
		take := func(t *rapid.T) {
			if n := min(q.Batch, len(want)); n > 0 {
				require.Equal(t, want[:n], m.take())
				want = want[n:]
			}
		}
		t.Repeat(map[string]func(*rapid.T){
			"add": func(t *rapid.T) {
				in := &inbound{msg: &nats.Msg{Data: make([]byte, rapid.IntRange(0, 10).Draw(t, "size"))}}
				var out []*inbound
				for want = append(want, in); len(want) > q.Length || len(want) > 1 && sizeOf(want) > q.Bytes; {
					lost[q.DropOldest]++
					if q.DropOldest {
						out, want = append(out, want[0]), want[1:]
					} else {
						out, want = append(out, in), want[:len(want)-1]
					}
				}
				refused, _ := m.add(in)
				require.Equal(t, out, refused)
			},
			"take": take,
			"": func(t *rapid.T) {
				s := m.stats()
				require.Equal(t, []int{len(want), sizeOf(want), lost[true], lost[false]},
					[]int{s.length, s.bytes, int(s.dropped), int(s.rejected)})
			},
		})
		m.close()
		_, why := m.add(new(inbound))
		require.Equal(t, Draining, why.Code)
		for len(want) > 0 {
			take(t)
		}
		require.Empty(t, m.take())
	})
}
