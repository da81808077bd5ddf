package peertest

import (
	"context"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
)

// Exchange is a request with the response of an honest peer, which includes its framing.
type Exchange struct {
	Protocol       string
	Request, Truth []byte
	Store          fetch.Store
}

// Responder writes a false response.
type Responder func(ctx context.Context, e Exchange, response io.Writer) error

// Lie is a way in which a peer misbehaves.
type Lie struct {
	Name string
	// Provable is false if an honest peer that is busy, or not synced, can do the same.
	Provable bool
	Tell     Responder
}

// Lies returns all kinds.
func Lies() []Lie {
	lies := []Lie{
		{"silent", true, silent},
		{"trickling", true, trickle},
		{"sluggish", false, delayed(5 * time.Second)},
		{"a little slow", false, delayed(60 * time.Millisecond)},
		{"refusing", false, refuse},
		{"garbage", true, garbage},
		{"empty lists", false, shortened(0)},
		{"half lists", false, shortened(2)},
		{"false ATX ids", true, on(fetch.EpochInfo, falseIDs(20_000))},
		{"a few false ATX ids", true, on(fetch.EpochInfo, falseIDs(1))},
		{"false ATX ids and silence", true, both(fetch.ByHash, silent, on(fetch.EpochInfo, falseIDs(20_000)))},
		{"false ATX ids and refusal", true, both(fetch.ByHash, refuse, on(fetch.EpochInfo, falseIDs(20_000)))},
		{"false malicious ids", true, on(fetch.Malicious, falseIDs(20_000))},
		{"false ballot ids", true, on(fetch.LayerBallots, falseBallots)},
		{"false layer hashes", true, on(fetch.Opinions, falseHashes)},
		{"false certificates", true, on(fetch.Opinions, falseCertificates)},
		{"relabelled certificates", false, on(fetch.Opinions, relabelled)}, // go-spacemesh passes them on
		{"withheld objects", true, on(fetch.ByHash, withhold)},
		{"forged objects", true, on(fetch.ByHash, forge)},
	}
	protocols := []string{fetch.EpochInfo, fetch.Malicious, fetch.LayerBallots, fetch.ByHash, fetch.Opinions}
	for _, protocol := range protocols {
		name := strings.Split(protocol, "/")[0]
		lies = append(lies, Lie{"silent on " + name, true, on(protocol, silent)},
			Lie{"trickling on " + name, true, on(protocol, trickle)})
	}
	return append(lies, Lie{"silent on as", false, on(fetch.ActiveSet, silent)}) // it may never be asked
}

// Named returns the kind with a name.
func Named(name string) *Lie {
	lies := Lies()
	return &lies[slices.IndexFunc(lies, func(l Lie) bool { return l.Name == name })]
}

// Endless returns the lie that each epoch has as many ATXs as a response can list.
func Endless() *Lie { return &Lie{"endless lists", true, on(fetch.EpochInfo, falseIDs(fetch.MaxIDs))} }

func honest(_ context.Context, e Exchange, w io.Writer) error {
	_, err := w.Write(e.Truth)
	return err
}

// on lies only in one protocol.
func on(protocol string, respond Responder) Responder { return both(protocol, respond, honest) }

func both(protocol string, respond, otherwise Responder) Responder {
	return func(ctx context.Context, e Exchange, w io.Writer) error {
		if e.Protocol == protocol {
			return respond(ctx, e, w)
		}
		return otherwise(ctx, e, w)
	}
}

func silent(ctx context.Context, _ Exchange, _ io.Writer) error {
	<-ctx.Done()
	return ctx.Err()
}

// trickle announces a long response, and sends a byte of it each second.
func trickle(ctx context.Context, e Exchange, w io.Writer) error {
	announced, _ := listHeader(20_000)
	if e.Protocol == fetch.ByHash || e.Protocol == fetch.ActiveSet {
		announced = e.Truth
	}
	for i := 0; ; i++ {
		b := byte(0)
		if i < len(announced) {
			b = announced[i]
		}
		if _, err := w.Write([]byte{b}); err != nil {
			return err
		}
		if err := actor.Sleep(ctx, time.Second); err != nil {
			return err
		}
	}
}

func delayed(delay time.Duration) Responder {
	return func(ctx context.Context, e Exchange, w io.Writer) error {
		if err := actor.Sleep(ctx, delay); err != nil {
			return err
		}
		return honest(ctx, e, w)
	}
}

func refuse(_ context.Context, _ Exchange, w io.Writer) error {
	return fetch.WriteResponse(w, nil, fetch.ErrStore)
}

func garbage(_ context.Context, _ Exchange, w io.Writer) error {
	return fetch.WriteResponse(w, slices.Repeat([]byte{0xfd}, 50), nil)
}
