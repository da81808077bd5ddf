package settings

import "time"

// PoetClient configures requests to PoETs. Retries and TTLs are used as they are: 0 is none.
type PoetClient struct {
	InfoTTL      time.Duration `mapstructure:"info-cache-ttl"`
	PowParamsTTL time.Duration `mapstructure:"pow-params-cache-ttl"`
	RetryDelay   time.Duration `mapstructure:"retry-delay"`
	MaxRetries   int           `mapstructure:"retry-max"`
}

// CertifierClient configures the retries of requests to certifiers (spec 03 §15.1).
type CertifierClient struct {
	MaxRetries    int           `mapstructure:"max-retries"`
	MaxRetryDelay time.Duration `mapstructure:"max-retry-delay"`
	RetryDelay    time.Duration `mapstructure:"retry-delay"`
}

// Verifying configures the verification of the PoST proofs of ATXs.
type Verifying struct {
	SkipPosts  bool `mapstructure:"smeshing-opts-verifying-disable"`
	MinWorkers int  `mapstructure:"smeshing-opts-verifying-min-workers"`
	Workers    int  `mapstructure:"smeshing-opts-verifying-workers"`
}
