package problems

import "github.com/smeshery/smeshery/internal/platform/health"

var tlsProblems = []*Problem{
	{
		Name: "CertificateExpiring", Severity: Warning,
		Code: health.CertificateExpiring,
		Meaning: "Once it expires, new connections that need this certificate are refused. Existing connections " +
			"continue.",
		Diagnosis: "Run `openssl x509 -noout -enddate -in FILE` on the certificate and its CA. A peer is a " +
			"post-service or an API client. Its old certificate is still reported for a day after renewal.",
		Resolution: "Replace the certificate and key files, or the CA file. New connections use them. Restart a peer " +
			"so that it connects with its new certificate. If a peer no longer connects, restart the process that " +
			"reports it. A worker renews its `login.pem` automatically as long as it can reach its node.",
	},
}
