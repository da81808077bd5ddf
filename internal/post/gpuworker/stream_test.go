package gpuworker

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math"
	"net"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/post/provider"
	"github.com/smeshery/smeshery/pkg/post"
)

// speed is how fast the tests' cards are: 2,048 labels in a range.
const speed = 4096

func TestStream_AddsUpWorkersOfAnySpeed(t *testing.T) {
	inFarm(t, func(t *testing.T, f *farm) {
		f.server(&card{speed: 4 * speed}, &card{speed: speed}, &card{speed: 2 * speed})
		f.server(&card{speed: speed / 2})
		f.server(&card{speed: speed / 2})
		c := f.client()
		took := initialize(t, c, 8*speed*60)
		require.InDelta(t, 60, took.Seconds(), 2)
		require.Equal(t, Status{Connected: 3, Dropped: map[string]Reason{}}, c.Status())
	})
}

func TestStream_WaitsForWorkers(t *testing.T) {
	inFarm(t, func(t *testing.T, f *farm) {
		c := f.client()
		var reading sync.WaitGroup
		s := open(t, c, Data{End: 10 * speed})
		time.Sleep(time.Hour)
		require.Zero(t, c.Status().Waiting, "its caller copies data, and needs no labels yet")
		reading.Go(func() { read(t, s, post.LabelJob{}, 10*speed) })
		time.Sleep(time.Hour)
		require.Equal(t, Status{Waiting: time.Hour, Dropped: map[string]Reason{}}, c.Status())
		began := time.Now()
		f.server(&card{speed: speed})
		reading.Wait()
		require.Less(t, time.Since(began), resolveInterval+11*time.Second)
	})
}

func TestStream_StopsWithItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		c := newFarm(t).client()
		s, err := c.Open(ctx, Data{N: 2, End: 100})
		require.NoError(t, err)
		_, err = s.Labels(post.LabelJob{N: 2}, make([]byte, 160))
		require.ErrorIs(t, err, ErrStopped)
		s.Close()
		time.Sleep(time.Minute)
		require.Zero(t, c.Status().Waiting)
	})
}

func TestStream_FollowsItsCaller(t *testing.T) {
	inFarm(t, func(t *testing.T, f *farm) {
		gpu := &card{speed: speed}
		f.server(gpu)
		c := f.client()
		s := open(t, c, Data{End: 1 << 20})
		read(t, s, post.LabelJob{Start: 7}, 5000)
		time.Sleep(time.Hour) // the disk is slow, and the server closes idle connections
		require.InDelta(t, 5000+testWindow, gpu.labels.Load(), speed, "it reads ahead by one window")
		read(t, s, post.LabelJob{Start: 5007}, 2*testWindow)
		read(t, s, post.LabelJob{Start: 1<<20 - 100}, 5000) // past a complete file, and beyond the data
		read(t, s, post.LabelJob{Commitment: [32]byte{1}, Start: 1<<20 + 4900}, 5000)
		require.Empty(t, c.Status().Dropped)
	})
}

// scripted returns a worker which offers ranges at once, and replies to orders with a function.
func scripted(devices, offer uint32, respond func(net.Conn, order)) handler {
	return func(conn net.Conn, _ string) {
		_ = send(conn, reply{kindHello, devices})
		for {
			if _, err := receive[request](conn); err != nil {
				return
			}
			_ = send(conn, reply{kindOffer, offer})
			if o, err := receive[order](conn); err == nil && o.Count > 0 {
				respond(conn, o)
			}
		}
	}
}

func sendLabels(conn net.Conn, o order) {
	labels := make([]byte, o.Count*post.LabelSize)
	cheapLabels(post.LabelJob{Start: o.Start}, labels)
	_ = send(conn, reply{kindLabels, o.Count})
	_, _ = conn.Write(labels)
}

// greeting returns a worker that replies to the first request of a connection with a function.
func greeting(respond func(net.Conn)) handler {
	return func(conn net.Conn, _ string) {
		_ = send(conn, reply{kindHello, 1})
		if _, err := receive[request](conn); err == nil {
			respond(conn)
			_, _ = io.Copy(io.Discard, conn)
		}
	}
}

func spoiling(ctx context.Context, spoil func(out []byte)) handler {
	return serving(ctx, &card{speed: speed, after: func(_ post.LabelJob, out []byte) error {
		spoil(out)
		return nil
	}})
}

func TestStream_DropsBadWorker(t *testing.T) {
	for name, c := range map[string]struct {
		worker func(context.Context) handler
		reason Reason
	}{
		"refuses": {func(context.Context) handler { return nil }, Unreachable},
		"too many devices": {func(context.Context) handler {
			return scripted(math.MaxUint32, minOffer, sendLabels)
		}, Unreachable},
		"silent":     {func(context.Context) handler { return greeting(func(net.Conn) {}) }, Stalled},
		"tiny offer": {func(context.Context) handler { return scripted(1, 1, sendLabels) }, Failed},
		"huge offer": {func(context.Context) handler { return scripted(1, math.MaxUint32, sendLabels) }, Failed},
		"floods": {func(context.Context) handler {
			return greeting(func(conn net.Conn) {
				_, _ = conn.Write(bytes.Repeat([]byte{kindWaiting, 0, 0, 0, 0}, 100))
			})
		}, Failed},
		"dies": {func(context.Context) handler {
			return scripted(1, minOffer, func(conn net.Conn, _ order) { conn.Close() })
		}, Failed},
		"fails": {func(ctx context.Context) handler {
			return serving(ctx, &card{after: func(post.LabelJob, []byte) error { return errors.New("too hot") }})
		}, Failed},
		"too long": {func(context.Context) handler {
			return scripted(1, minOffer, func(conn net.Conn, o order) { o.Count++; sendLabels(conn, o) })
		}, Failed},
		"stalls": {func(context.Context) handler { return scripted(1, minOffer, func(net.Conn, order) {}) }, Stalled},
		"trickles": {func(context.Context) handler {
			return scripted(1, minOffer, func(conn net.Conn, o order) {
				for err := send(conn, reply{kindLabels, o.Count}); err == nil; _, err = conn.Write([]byte{1}) {
					time.Sleep(time.Second)
				}
			})
		}, Stalled},
		"hoards and is just in time": {func(context.Context) handler {
			return scripted(maxDevices, 2*minOffer, func(conn net.Conn, o order) {
				time.Sleep(timeout - time.Second)
				sendLabels(conn, o)
			})
		}, Stalled},
		"wrong labels": {func(ctx context.Context) handler {
			return spoiling(ctx, func(out []byte) { copy(out, bytes.Repeat([]byte{0xff}, len(out)/2)) })
		}, Wrong},
		"fakes a nonce": {func(ctx context.Context) handler {
			return spoiling(ctx, func(out []byte) { clear(out[:post.LabelSize]) })
		}, Wrong},
		"spoils the label that postdata checks": {func(ctx context.Context) handler {
			return spoiling(ctx, func(out []byte) { out[len(out)-1]++ })
		}, Wrong},
	} {
		t.Run(name, func(t *testing.T) {
			inFarm(t, func(t *testing.T, f *farm) {
				f.server(&card{speed: speed}, &card{speed: speed})
				bad := f.add(c.worker(t.Context()))
				client := f.client()
				took := initialize(t, client, 2*speed*40)
				require.Equal(t, map[string]Reason{bad: c.reason}, client.Status().Dropped)
				require.Less(t, took, 40*time.Second+timeout, "at most the last range waits for the timeout")
			})
		})
	}
}

func TestStream_UsesDroppedWorkerAgain(t *testing.T) {
	inFarm(t, func(t *testing.T, f *farm) {
		var once sync.Once
		f.add(spoiling(t.Context(), func(out []byte) { once.Do(func() { clear(out) }) }))
		c := f.client()
		require.InDelta(t, 3600+70, initialize(t, c, 70*speed).Seconds(), 10)
		require.Empty(t, c.Status().Dropped)
	})
}

// Samples do not find a few wrong labels. Without a nonce, the search beyond the data would never end.
func TestStream_DetectsHiddenNonces(t *testing.T) {
	s := open(t, newFarm(t).client(), Data{End: 1 << 20})
	honest := make([]byte, 1024*post.LabelSize)
	cheapLabels(post.LabelJob{}, honest)
	hiding := bytes.Clone(honest)
	for i := 0; i < len(hiding)-post.LabelSize; i += post.LabelSize {
		hiding[i] |= 1
	}
	inspect := func(labels []byte, difficulty [32]byte) error {
		return s.inspect(&piece{worker: "liar"}, labels, &difficulty, new(post.NonceSearch))
	}
	one := [32]byte{1: 0x40} // in 1,024
	for range maxMissingNonces {
		require.NoError(t, inspect(hiding, one))
	}
	require.NoError(t, inspect(honest, [32]byte{8}), "a nonce resets the count")
	for range maxMissingNonces {
		require.NoError(t, inspect(hiding, one))
	}
	require.ErrorIs(t, inspect(hiding, one), errWrong)
}

// recorder notes which labels are recomputed.
type recorder struct{ indices []uint64 }

func (r *recorder) Fill(places []post.Place, out []post.FullLabel) {
	for _, at := range places {
		r.indices = append(r.indices, at.Index)
	}
	cheap{}.Fill(places, out)
}

// The bound of the documents needs a sample in each part of at most 16,384 labels, at a place that cannot be predicted.
func TestChecker_SamplesEveryPart(t *testing.T) {
	samples := func(count uint32) []uint64 {
		r, labels := new(recorder), make([]byte, count*post.LabelSize)
		cheapLabels(post.LabelJob{}, labels)
		c, err := newChecker(2, func(uint64) (labeler, error) { return r, nil })
		require.NoError(t, err)
		require.NoError(t, c.sample(&order{Count: count}, labels))
		return r.indices
	}
	require.Equal(t, []uint64{0, 1, 2}, samples(3))
	require.Len(t, samples(minOffer), minSamples)
	require.Len(t, samples(10*16384+1), 11)
	all := samples(maxOffer)
	require.Len(t, all, maxOffer/16384)
	for part, index := range all {
		require.EqualValues(t, part, index/16384)
	}
	require.NotEqual(t, all, samples(maxOffer))
}

func TestServer_SharesTurnsWhateverRankAClientStates(t *testing.T) {
	inFarm(t, func(t *testing.T, f *farm) {
		f.server(&card{speed: speed})
		const labels = 20 * speed
		var reading sync.WaitGroup
		for range 5 {
			s := open(t, f.clientOn("greedy"), Data{End: labels})
			reading.Go(func() { read(t, s, post.LabelJob{}, labels) })
		}
		took := make([]float64, 2)
		for i := range took {
			s := open(t, f.client(), Data{End: labels, Rank: 9})
			reading.Go(func() { took[i] = read(t, s, post.LabelJob{}, labels).Seconds() })
		}
		reading.Wait()
		require.InDeltaSlice(t, []float64{60, 60}, took, 5, "each of three servers gets a third")
	})
}

func TestServer_ServesIdentitiesOfAClientOneAfterAnother(t *testing.T) {
	inFarm(t, func(t *testing.T, f *farm) {
		f.server(&card{speed: speed}, &card{speed: speed})
		f.server(&card{speed: 2 * speed})
		const second = 4 * speed
		all := []Data{{Rank: 7, End: 40 * second}, {Rank: 7, End: 20 * second}, {Rank: 3, End: 40 * second}}
		took, clients := make([]float64, len(all)), make([]*Client, len(all))
		var reading sync.WaitGroup
		for i, data := range all {
			clients[i] = f.clientOn("rack")
			s := open(t, clients[i], data)
			reading.Go(func() { took[i] = read(t, s, post.LabelJob{}, data.End).Seconds() })
		}
		reading.Wait()
		require.InDeltaSlice(t, []float64{100, 60, 40}, took, 3)
		for _, c := range clients {
			require.Empty(t, c.Status().Dropped, "waiting for a turn is no fault of a worker")
		}
	})
}

func TestServer_StopsWithoutLosingARange(t *testing.T) {
	inFarm(t, func(t *testing.T, f *farm) {
		ctx, cancel := context.WithTimeout(t.Context(), 5100*time.Millisecond)
		defer cancel()
		cards := []*card{{speed: speed}, {speed: speed}}
		f.add(serving(ctx, cards[0]))
		f.server(cards[1])
		c := f.client()
		initialize(t, c, 20*speed)
		require.EqualValues(t, 20*speed, cards[0].labels.Load()+cards[1].labels.Load())
		require.Empty(t, c.Status().Dropped)
	})
}

// broken is a device that fails at once.
type broken struct{ card }

func (*broken) Labels(post.LabelJob, []byte) (post.NonceSearch, error) {
	return post.NonceSearch{}, errors.New("fell off the bus")
}

func TestServer_HidesBrokenDevice(t *testing.T) {
	inFarm(t, func(t *testing.T, f *farm) {
		f.server(new(broken), &card{speed: speed})
		c := f.client()
		require.InDelta(t, 40+testLabels/speed, initialize(t, c, 40*speed).Seconds(), 1)
		require.Empty(t, c.Status().Dropped)

		q := newDeviceQueue(devicesOf(new(broken)), discard, nil)
		_, err := q.acquire(t.Context(), "other", request{N: 2})
		require.ErrorContains(t, err, "fell off the bus")
		require.Error(t, q.ready())
		time.Sleep(deviceBackoff.Initial)
		require.NoError(t, q.ready(), "clients must find it again")
	})
}

// These clients have the best rank and many connections, but do not order, or do not read.
func TestServer_BoundsBadClient(t *testing.T) {
	for name, c := range map[string]struct {
		connections int
		order       *order
		most        uint64 // labels computed for it
	}{
		"does not order":  {deviceConnections, nil, 0},
		"does not read":   {100, &order{Count: minOffer}, deviceConnections * minOffer},
		"orders too much": {100, &order{Count: math.MaxUint32}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			inFarm(t, func(t *testing.T, f *farm) {
				gpu := &card{speed: speed}
				address := f.server(gpu)
				for range c.connections {
					conn, err := f.dial(address, "other")
					require.NoError(t, err)
					t.Cleanup(func() { conn.Close() })
					f.running.Go(func() {
						_, _ = receiveReply(conn)
						if _, err := awaitOffer(conn, request{N: 2}); err == nil && c.order != nil {
							_ = send(conn, c.order)
						}
					})
				}
				synctest.Wait()
				took := read(t, open(t, f.client(), Data{End: 10 * speed, Rank: 1}), post.LabelJob{}, 10*speed)
				require.Less(t, took, 11*time.Second+2*orderTimeout)
				require.LessOrEqual(t, gpu.labels.Load(), 10*speed+c.most)
			})
		})
	}
}

func TestServer_RejectsInvalidCost(t *testing.T) {
	inFarm(t, func(t *testing.T, f *farm) {
		address := f.server(new(card))
		for _, n := range []uint64{0, 3, 2 * maxCost} {
			conn, _, err := f.client().connect(t.Context(), address)
			require.NoError(t, err)
			_, err = awaitOffer(conn, request{N: n})
			require.ErrorContains(t, err, "expected a power of two")
		}
	})
}

func TestWithPort(t *testing.T) {
	for name, expected := range map[string]string{
		"gpus": "gpus:9096", "gpus:1": "gpus:1", "::1": "[::1]:9096", "[::1]": "[::1]:9096", "[::1]:2": "[::1]:2",
		"": "", ":1": "", "gpus:": "", "gpus:0": "", "gpus:x": "", "https://gpus": "", "https://gpus:1": "",
	} {
		got, err := WithPort(name)
		require.Equal(t, expected, got)
		require.Equal(t, expected == "", err != nil, name)
	}
}

// recording is a connection that has received some bytes, and discards what is written.
type recording struct {
	net.Conn
	received io.Reader
}

func (r recording) Read(b []byte) (int, error) { return r.received.Read(b) }
func (recording) Write(b []byte) (int, error)  { return len(b), nil }
func (recording) SetDeadline(time.Time) error  { return nil }
func (recording) Close() error                 { return nil }

func encoded(messages ...any) []byte {
	var b bytes.Buffer
	for _, m := range messages {
		_ = send(&b, m)
	}
	return b.Bytes()
}

func FuzzServer_ReleasesEveryTurn(f *testing.F) {
	f.Add(encoded(request{N: 2}, order{Count: 3}, request{N: 4}, order{}, request{N: 2}, order{Count: 1 << 30}))
	f.Fuzz(func(t *testing.T, received []byte) {
		s := &Server{queue: newDeviceQueue([]provider.Device{{Engine: new(card)}}, discard, nil)}
		require.Error(t, s.serve(t.Context(), recording{received: bytes.NewReader(received)}, "other"))
		require.Empty(t, s.queue.granted)
		require.Zero(t, s.queue.assigned[s.queue.devices[0]])
	})
}

func FuzzSession_SettlesEveryPiece(f *testing.F) {
	labels := make([]byte, 3*post.LabelSize)
	cheapLabels(post.LabelJob{}, labels)
	f.Add(encoded(reply{Kind: kindWaiting}, reply{kindOffer, minOffer}, reply{kindLabels, 3}, labels))
	f.Add(encoded(reply{kindOffer, minOffer}, reply{kindFailure, math.MaxUint32}, labels))
	f.Fuzz(func(t *testing.T, received []byte) {
		c := newFarm(t).client()
		c.names = nil
		s := session{Stream: open(t, c, Data{End: 3}), address: "worker"}
		s.window.seek(&post.LabelJob{}, 3)
		conn := recording{received: bytes.NewReader(received)}
		if offer, err := awaitOffer(conn, request{}); err == nil && s.fetch(conn, offer) {
			require.Equal(t, labels, s.window.pieces[0].labels)
		} else {
			require.Zero(t, s.window.vacancy("other"))
		}
	})
}

func TestServer_DropsABadDeviceAndIsNotDropped(t *testing.T) {
	// later is a card that passes its test.
	later := func(fault func() error) *card {
		return &card{speed: speed, after: func(job post.LabelJob, _ []byte) error {
			if job.Start < 10*speed {
				return nil
			}
			return fault()
		}}
	}
	for name, bad := range map[string]*card{
		"launch of 1 s": {speed: minOffer}, "launch of 2 s": {speed: minOffer / 2},
		"launch of 4 s": {speed: minOffer / 4},
		"fails":         later(func() error { return errors.New("reset") }),
		"hangs":         later(func() error { time.Sleep(4 * time.Minute); return nil }),
		"one wrong label in 1,000": {speed: speed, after: func(_ post.LabelJob, out []byte) error {
			for i := 999 * post.LabelSize; i < len(out); i += 1000 * post.LabelSize {
				out[i]++
			}
			return nil
		}},
	} {
		inFarm(t, func(t *testing.T, f *farm) {
			f.server(bad, &card{speed: speed}, &card{speed: speed})
			f.server(&card{speed: 2 * speed})
			c := f.client()
			require.Less(t, initialize(t, c, 4*speed*40), 44*time.Second, name)
			require.Empty(t, c.Status().Dropped, name)
		})
	}
}

func TestServer_KeepsEquallySlowDevices(t *testing.T) {
	inFarm(t, func(t *testing.T, f *farm) {
		f.server(&card{speed: minOffer / 2}, &card{speed: minOffer / 2})
		require.InDelta(t, 60+2*testLabels/minOffer, initialize(t, f.client(), 60*minOffer).Seconds(), 1)
	})
}

func TestServer_DropsNoDeviceWhenAllStall(t *testing.T) {
	inFarm(t, func(t *testing.T, _ *farm) {
		stalling := func(pause time.Duration) *card {
			return &card{speed: speed, after: func(job post.LabelJob, _ []byte) error {
				time.Sleep(time.Duration(job.Start) * pause)
				return nil
			}}
		}
		q := newDeviceQueue(devicesOf(stalling(3*time.Second), stalling(3200*time.Millisecond)), discard, nil)
		for _, d := range q.devices {
			require.NoError(t, d.prepare(2, nil))
		}
		ended := make(chan error)
		for _, d := range q.devices {
			go func() {
				_, err := q.attempt(d, post.LabelJob{N: 2, Start: 1}, minOffer)
				ended <- err
			}()
		}
		require.NoError(t, errors.Join(<-ended, <-ended))
	})
}
