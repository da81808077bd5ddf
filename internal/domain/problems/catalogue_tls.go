package problems

var certificateTime = metric("process_certificate_remaining_seconds").by("certificate")

// certificateNotice is in seconds. It is less than the 30 days at which cert-manager renews by default.
const certificateNotice = 28 * 24 * 60 * 60

var tlsProblems = []*Problem{
	{
		Name: "CertificateExpiring", Severity: Warning,
		Check: anyOf(
			symptom("TLS certificate {subject} expires in {duration}",
				func(m Metrics) Values { return m.Value(certificateTime).above(0).below(certificateNotice) }),
			symptom("TLS certificate {subject} has expired",
				func(m Metrics) Values { return m.Value(certificateTime).below(0) }),
		),
		Meaning: "Once it expires, new connections that need this certificate are refused. Existing connections " +
			"continue.",
		Diagnosis: "Run `openssl x509 -noout -enddate -in FILE` on the certificate and its CA. A peer is a " +
			"post-service or an API client. Its old certificate is still reported for a day after renewal.",
		Resolution: "Replace the certificate and key files, or the CA file. New connections use them. Restart a peer " +
			"so that it connects with its new certificate. If a peer no longer connects, restart the process that " +
			"reports it. A worker renews its `login.pem` automatically as long as it can reach its node.",
	},
}
