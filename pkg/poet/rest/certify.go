package rest

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"time"

	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/wire"
)

// CertifyPath is the path of a certifier's endpoint (spec 03 §15.2).
const CertifyPath = "/certify"

// CertifyRequest requests a certificate with a PoST proof.
type CertifyRequest struct {
	Post          wire.PostV1
	NodeID        wire.NodeID
	CommitmentATX wire.ATXID
	Challenge     []byte
	NumUnits      uint32
}

// Body returns the request's JSON; pow is a number with the full range of 64 bits.
func (r *CertifyRequest) Body() []byte {
	type proof struct {
		Nonce   uint32     `json:"nonce"`
		Indices base64Text `json:"indices"`
		Pow     uint64     `json:"pow"`
	}
	type metadata struct {
		NodeID        base64Text `json:"node_id"`
		CommitmentATX base64Text `json:"commitment_atx_id"`
		Challenge     base64Text `json:"challenge"`
		NumUnits      uint32     `json:"num_units"`
	}
	return compact(struct {
		Proof    proof    `json:"proof"`
		Metadata metadata `json:"metadata"`
	}{
		proof{r.Post.Nonce, r.Post.Indices, r.Post.Pow},
		metadata{r.NodeID[:], r.CommitmentATX[:], r.Challenge, r.NumUnits},
	})
}

// ParseCertified reads a certifier's response. It fails unless the certificate is for
// the identity, valid at now and signed with the key certifier (spec 03 §15.1).
func ParseCertified(
	body []byte, certifier ed25519.PublicKey, node wire.NodeID, now time.Time,
) (poet.SignedCertificate, error) {
	var reply struct {
		Certificate base64Text `json:"certificate"`
		Signature   base64Text `json:"signature"`
		Pubkey      base64Text `json:"pub_key"`
	}
	if err := json.Unmarshal(body, &reply); err != nil {
		return poet.SignedCertificate{}, err
	}
	signed := poet.SignedCertificate{Data: reply.Certificate, Signature: reply.Signature}
	if !bytes.Equal(reply.Pubkey, certifier) {
		return poet.SignedCertificate{}, poet.RuleCertificatePubkey.Broken()
	}
	if _, err := poet.VerifyCertificate(signed, certifier, node[:], now); err != nil {
		return poet.SignedCertificate{}, err
	}
	return signed, nil
}

// RetryableCertify reports whether a request is retried after this status of a certifier.
func RetryableCertify(status int) bool {
	return status == 0 || status == 429 || status >= 500 && status != 501
}
