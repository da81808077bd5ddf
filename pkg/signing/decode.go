package signing

import (
	"bytes"

	"github.com/smeshery/smeshery/pkg/codec"
)

// RequestOf decodes what a service requests activation to sign; nil if its domain is not accepted. ATXs,
// marriages and registrations at PoETs are signed only by activation itself.
func RequestOf(domain Domain, body []byte) Request {
	switch domain {
	case Proposal:
		var r SignProposal
		return exactly(body, &r.Meta, func() Request { return r })
	case Ballot:
		var r SignBallot
		return exactly(body, &r.Meta, func() Request { return r })
	case Hare:
		// Two messages share the domain; they differ in length.
		var certify SignCertify
		if r := exactly(body, &certify.Content, func() Request { return certify }); r != nil {
			return r
		}
		var r SignHare
		return exactly(body, &r.Meta, func() Request { return r })
	case BeaconFirst:
		var r SignBeaconFirst
		return exactly(body, &r.Body, func() Request { return r })
	case BeaconFollowup:
		var r SignBeaconFollowup
		return exactly(body, &r.Body, func() Request { return r })
	case ATX, Poet, Marriage: // these are not signed on request
	}
	return nil
}

// exactly requires that the body is exactly what will be signed.
func exactly[T any, P codec.Pointer[T]](body []byte, into P, request func() Request) Request {
	if codec.Decode(body, into) != nil {
		return nil
	}
	if again, err := codec.Encode(into); err != nil || !bytes.Equal(again, body) {
		return nil
	}
	return request()
}
