package problems

var certificateTime = metric("process_certificate_remaining_seconds").by("certificate")

// certificateNotice is in seconds. It is less than the 30 days at which cert-manager renews by default.
const certificateNotice = 28 * 24 * 60 * 60

var tlsProblems = []*Problem{
	{
		Name: "CertificateExpiring", Severity: Warning,
		Check: anyOf(
			symptom("The TLS certificate {subject} expires in {duration}",
				func(m Metrics) Values { return m.Value(certificateTime).above(0).below(certificateNotice) }),
			symptom("The TLS certificate {subject} has expired",
				func(m Metrics) Values { return m.Value(certificateTime).below(0) }),
		),
		Meaning: "From its expiry on, new connections that need this certificate are refused. Existing connections " +
			"continue.",
		Diagnosis: "`openssl x509 -noout -enddate -in FILE`, also for its CA. A peer is a post-service or a client " +
			"of the API. Its old certificate is reported for a day after a renewal.",
		Resolution: "Replace the files of the certificate and its key, or of the CA. New connections use them. " +
			"Restart a peer, so that it connects with its new certificate. If a peer no longer connects, restart " +
			"the process that reports it. A worker renews its `login.pem` by itself while it reaches its node.",
	},
}
