package rest

import (
	"bufio"
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"iter"

	"github.com/smeshery/smeshery/pkg/codec/jsonlist"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/wire"
)

// MaxMembers is the size of the largest round: an epoch has no more ATXs.
const MaxMembers = wire.MaxActiveSet

// maxReadMembers leaves room for a server that counts its members approximately.
const maxReadMembers = MaxMembers + MaxMembers/8

// MaxProofBytes allows such a round with an indented line for each member.
const MaxProofBytes = 60 * maxReadMembers

// ErrTooManyMembers means that a round is larger than MaxMembers.
var ErrTooManyMembers = errors.New("round has too many members")

// ReadProof is ParseProof for a stream of any size. It passes the members to a function in their order, cut or padded
// to 32 bytes, and returns the proof without them. Errors wrap ErrMalformed, except the errors of r.
func ReadProof(r io.Reader, member func(poet.Node)) (Proof, error) {
	count := 0
	add := func(raw []byte) error {
		count++
		if count > maxReadMembers {
			return fmt.Errorf("%w: %w", ErrMalformed, ErrTooManyMembers)
		}
		var node poet.Node
		copy(node[:], raw)
		member(node)
		return nil
	}
	var raw base64Text
	rest, err := jsonlist.List{Path: []string{"proof", "members"}, Visit: func(text []byte) error {
		if raw.UnmarshalText(text) != nil {
			return fmt.Errorf("%w: member %.100q", ErrMalformed, text)
		}
		return add(raw)
	}}.Extract(r)
	if err != nil && !errors.Is(err, jsonlist.ErrInvalid) {
		return Proof{}, err
	}
	var p Proof
	if err == nil {
		p, err = ParseProof(rest)
	}
	if err != nil {
		return Proof{}, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	for _, last := range p.Members {
		if err := add(last); err != nil {
			return Proof{}, err
		}
	}
	p.Members = nil
	return p, nil
}

// Write writes the Body of a proof that has no Members, and takes the members from a stream.
func (p *Proof) Write(out io.Writer, members iter.Seq2[poet.Node, error]) error {
	const list = `"members":[`
	head, tail, _ := bytes.Cut(p.Body(), []byte(list))
	w := bufio.NewWriter(out) // it returns its first error from each further call
	_, _ = w.Write(head)
	_, _ = w.WriteString(list)
	separator := ""
	for member, err := range members {
		if err == nil {
			text := append(append(w.AvailableBuffer(), separator...), '"')
			_, err = w.Write(append(base64.StdEncoding.AppendEncode(text, member[:]), '"'))
		}
		separator = ","
		if err != nil {
			return err
		}
	}
	_, _ = w.Write(tail)
	return w.Flush()
}
