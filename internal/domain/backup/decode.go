package backup

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/pkg/wire"
)

// maxIdentityValues limits the JSON values of one identity. Only its registrations and certificates are lists that
// grow, by a few values for each PoET.
const maxIdentityValues = 10_000

// decode requires that all fields are known, because a record that was skipped would leave a slot unguarded. It checks
// each identity before it reads the next one, so a malformed archive is refused at its first fault.
func decode(plain io.Reader) (*Archive, error) {
	archive := new(Archive)
	if err := archive.decodeFields(strictDecoder(plain)); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	if archive.Version != Version {
		return nil, fmt.Errorf("%w: version %d, expected %d", ErrInvalid, archive.Version, Version)
	}
	return archive, nil
}

func strictDecoder(r io.Reader) *json.Decoder {
	decoder := json.NewDecoder(r)
	decoder.DisallowUnknownFields()
	return decoder
}

func (a *Archive) decodeFields(d *json.Decoder) error {
	if token, err := d.Token(); token != json.Delim('{') {
		return cmp.Or(err, errors.New("expected a JSON object"))
	}
	for d.More() {
		name, err := d.Token()
		switch {
		case err != nil:
		case name == "version":
			err = d.Decode(&a.Version)
		case name == "created":
			err = d.Decode(&a.Created)
		case name == "coinbase":
			err = d.Decode(&a.Coinbase)
		case name == "identities" && a.Identities == nil:
			a.Identities, err = decodeIdentities(d)
		default:
			err = fmt.Errorf("unexpected field %.80q", name)
		}
		if err != nil {
			return err
		}
	}
	if _, err := d.Token(); err != nil {
		return err
	}
	// Only the end of the stream proves that the encrypted file is whole.
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return cmp.Or(err, errors.New("more data follows the archive"))
	}
	return nil
}

func decodeIdentities(d *json.Decoder) (identities []Identity, _ error) {
	token, err := d.Token()
	if err != nil || token == nil {
		return nil, err
	}
	if token != json.Delim('[') {
		return nil, errors.New("expected a list of identities")
	}
	names := make(map[string]bool)
	ids := make(map[wire.NodeID]bool)
	for d.More() {
		var identity Identity
		if err := identity.decode(d); err != nil {
			return nil, fmt.Errorf("identity %d %.80q: %w", len(identities)+1, identity.Name, err)
		}
		if names[identity.Name] || ids[identity.Key.NodeID()] {
			return nil, fmt.Errorf("identity %.80q occurs twice", identity.Name)
		}
		names[identity.Name] = true
		ids[identity.Key.NodeID()] = true
		identities = append(identities, identity)
	}
	_, err = d.Token()
	return identities, err
}

func (i *Identity) decode(d *json.Decoder) error {
	var raw json.RawMessage
	if err := d.Decode(&raw); err != nil {
		return err
	}
	if err := textfile.CheckValues(raw, maxIdentityValues); err != nil {
		return err
	}
	if err := strictDecoder(bytes.NewReader(raw)).Decode(i); err != nil {
		return err
	}
	return i.check()
}

func (i *Identity) check() error {
	switch {
	case !keyfile.IsName(i.Name):
		return errors.New("expected NAME.key without a directory")
	case i.Key == nil:
		return errors.New("it has no key")
	case i.Records.Identity != i.Key.NodeID():
		return errors.New("the records belong to another key")
	case !i.Records.Stale:
		return errors.New("the records claim to be complete")
	case i.Records.Chain != nil:
		return errors.New("the records have ATXs, which belong only in an export")
	case i.Records.Progress != nil && repeatsCertifier(i.Records.Progress.Certificates):
		return errors.New("it has two certificates of one certifier")
	}
	return i.Records.CheckContent()
}

func repeatsCertifier(certificates []records.Certificate) bool {
	certifiers := make(map[string]bool)
	for _, certificate := range certificates {
		certifiers[string(certificate.Certifier)] = true
	}
	return len(certifiers) < len(certificates)
}
