package settings

import "time"

// API has the listeners of the gateway, and their services (spec 09 §2). An empty address is off.
type API struct {
	CORSOrigins           []string      `mapstructure:"grpc-cors-allowed-origins"`
	JSONListener          string        `mapstructure:"grpc-json-listener"`
	PrivateListener       string        `mapstructure:"grpc-private-listener"`
	PublicListener        string        `mapstructure:"grpc-public-listener"`
	ReceiveSize           int           `mapstructure:"grpc-recv-msg-size"`
	SendSize              int           `mapstructure:"grpc-send-msg-size"`
	TLSCACert             string        `mapstructure:"grpc-tls-ca-cert"`
	TLSCert               string        `mapstructure:"grpc-tls-cert"`
	TLSKey                string        `mapstructure:"grpc-tls-key"`
	TLSListener           string        `mapstructure:"grpc-tls-listener"`
	TLSServices           []string      `mapstructure:"grpc-tls-services"`
	PrivateServices       []string      `mapstructure:"privateservices"`
	PublicServices        []string      `mapstructure:"publicservices"`
	SmesherStreamInterval time.Duration `mapstructure:"smesherstreaminterval"`
}

// Gateway has the settings of the gateway that go-spacemesh does not have.
type Gateway struct {
	PublicReceiveSize  int     `mapstructure:"api-request-bytes"`
	PrivateAuth        string  `mapstructure:"private-api-auth"`
	PrivateCA          string  `mapstructure:"private-api-ca-cert"`
	KubernetesOperator bool    `mapstructure:"kubernetes-operator"`
	Budget             Budget  `mapstructure:",squash"`
	Console            Console `mapstructure:",squash"`
	Webhook            Webhook `mapstructure:",squash"`
}

// Budget limits all calls of the public API together.
type Budget struct {
	Cores    int   `mapstructure:"api-cores"`
	Requests int64 `mapstructure:"api-requests-bytes"`
	Answers  int64 `mapstructure:"api-answers-bytes"`
	Streams  int64 `mapstructure:"api-streams"`
	IDs      int64 `mapstructure:"api-stream-ids"`
}

// Console configures the listener of the web console, and how its users authenticate.
type Console struct {
	Listener          string   `mapstructure:"console-listener"`
	Auth              string   `mapstructure:"console-auth"`
	OperatorTokenFile string   `mapstructure:"console-operator-token-file"`
	ViewerTokenFile   string   `mapstructure:"console-viewer-token-file"`
	Proxies           []string `mapstructure:"console-proxies"`
	UserHeader        string   `mapstructure:"console-user-header"`
	GroupsHeader      string   `mapstructure:"console-groups-header"`
	Operators         []string `mapstructure:"console-operators"`
}

// Webhook has the receivers of problems and heartbeats.
type Webhook struct {
	URLFile          string        `mapstructure:"webhook-url-file"`
	Heartbeat        time.Duration `mapstructure:"webhook-heartbeat"`
	HeartbeatURLFile string        `mapstructure:"heartbeat-url-file"`
}
