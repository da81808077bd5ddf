package telemetry

import (
	"fmt"
	"io"
	"log/slog"
	"math"

	"github.com/smeshery/smeshery/internal/platform/errclass"
)

// Keys of log attributes.
const (
	KeyService  = "service"
	KeyVersion  = "version"
	KeySmesher  = "smesher"
	KeyLayer    = "layer"
	KeyEpoch    = "epoch"
	KeyRound    = "round"
	KeyATX      = "atx"
	KeyBallot   = "ballot"
	KeyProposal = "proposal"
	KeyBlock    = "block"
	KeyTx       = "tx"
	KeyPoet     = "poet"
	KeyPeer     = "peer"
	KeyTopic    = "topic"
	KeySubject  = "subject"
	KeySchema   = "schema"
	KeyLease    = "lease"
	KeyReason   = "reason"
	KeyTerm     = "term"
	KeyTook     = "took"
	KeyErr      = "err"
)

// LogConfig configures a logger.
type LogConfig struct {
	// Level is the minimum level. Error is for problems that need an operator, Warn for those
	// that are retried, Info for events that occur at most once per layer, Debug for all others.
	Level slog.Level `usage:"debug, info, warn or error"`
	// Format is text or json.
	Format string `usage:"text or json"`
	// Modules can have separate levels (see LevelsOf).
	Modules Modules
}

// DefaultLogConfig returns the format text and the level Info.
func DefaultLogConfig() LogConfig { return LogConfig{Level: slog.LevelInfo, Format: "text"} }

// NewLogger returns a logger that adds attrs to each record.
func NewLogger(w io.Writer, cfg LogConfig, attrs ...slog.Attr) *slog.Logger {
	recent := new(recentLog)
	w = io.MultiWriter(recent, w)
	opts := &slog.HandlerOptions{Level: slog.Level(math.MinInt)} // Levels decide
	var h slog.Handler = slog.NewTextHandler(w, opts)
	if cfg.Format == "json" {
		h = slog.NewJSONHandler(w, opts)
	}
	limited := &leveled{
		Handler: h, levels: newLevels(cfg.Level, cfg.Modules), recent: recent,
		repeats: &repeats{events: make(map[event]*history)}, service: "process",
	}
	return slog.New(limited.WithAttrs(attrs))
}

// ForService returns a logger that adds the name of a service to each record.
func ForService(log *slog.Logger, service string) *slog.Logger {
	return log.With(slog.String(KeyService, service))
}

// Shortened prepares an error whose length another server decides for a log or a report. It keeps the class.
func Shortened(err error) error {
	const maxLength = 500
	return errclass.New(errclass.Of(err), fmt.Sprintf("%.*s", maxLength, err))
}
