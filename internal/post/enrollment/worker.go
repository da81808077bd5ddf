package enrollment

import (
	"crypto/x509"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/mtls"
)

var validName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$`)

// Worker is what a certificate names. Role is one of contract.WorkerRoles.
type Worker struct{ Server, Role string }

// workerOf checks no signature.
func workerOf(cert *x509.Certificate) Worker {
	return Worker{Server: cert.Subject.CommonName, Role: strings.Join(cert.Subject.OrganizationalUnit, ",")}
}

// String returns SERVER/ROLE, which is the worker's name in the list.
func (w Worker) String() string { return w.Server + "/" + w.Role }

// Name returns the worker's name in the queue of tasks. A storage worker has the name of its server.
func (w Worker) Name() string {
	if w.Role == contract.StorageRole {
		return w.Server
	}
	return w.String()
}

func validateName(server string) error {
	if !validName.MatchString(server) {
		return fmt.Errorf("name %.80q: %w", server, ErrName)
	}
	return nil
}

func (w Worker) validate() error {
	if err := validateName(w.Server); err != nil {
		return err
	}
	if !slices.Contains(contract.WorkerRoles(), w.Role) {
		return fmt.Errorf("%w: %.80q, expected one of %v", ErrRole, w.Role, contract.WorkerRoles())
	}
	return nil
}

func (w Worker) template(tokenID string, expires time.Time) *x509.Certificate {
	template := mtls.ClientTemplate(w.Server, expires)
	template.Subject.OrganizationalUnit = []string{w.Role}
	template.Subject.SerialNumber = tokenID
	return template
}
