package contract

// Subjects of the pieces of what does not fit into one NATS message (docs/design/scale.md).

// PieceSubject is the subject on which one service requests pieces of another, or sends them. The permissions make
// it show its sender.
func PieceSubject(to, from, token string) string { return "pieces." + to + "." + from + "." + token }
