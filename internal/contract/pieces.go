package contract

// Subjects of the pieces of what does not fit into one NATS message (docs/design/scale.md).

// PieceSubject is the subject on which one service requests pieces of another, or sends them. The permissions make
// it show its sender.
func PieceSubject(to, from, token string) string { return "pieces." + to + "." + from + "." + token }

// StoredPiece is the subject in PiecesStream of a piece of a message in another stream.
func StoredPiece(stream, from, hash string) string {
	return "stored." + stream + "." + from + "." + hash
}

// ReadStoredPiece is the JetStream API subject that returns such a piece.
func ReadStoredPiece(subject string) string {
	return "$JS.API.DIRECT.GET." + PiecesStream + "." + subject
}

// pieceSubjects returns what a service publishes to for pieces.
func (c *contract) pieceSubjects(service string) []string {
	subjects := []string{PieceSubject("*", service, "*")}
	for _, s := range c.publishes {
		if s.Stream() != "" {
			subjects = append(subjects, StoredPiece(s.Stream(), service, "*"))
		}
	}
	for _, s := range c.consumes {
		subjects = append(subjects, ReadStoredPiece(StoredPiece(s.Stream(), "*", "*")))
	}
	return subjects
}
