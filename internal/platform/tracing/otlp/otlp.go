package otlp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"time"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracegrpc"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	"go.opentelemetry.io/otel/sdk/resource"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"golang.org/x/time/rate"

	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/platform/tracing"
	"github.com/smeshery/smeshery/internal/platform/version"
)

// flushTimeout is how long a collector can delay the end of the process.
const flushTimeout = 2 * time.Second

var errUnsupported = errors.New("unsupported value")

// Start turns tracing on if the environment asks for it. service is the default of OTEL_SERVICE_NAME. stop sends the
// remaining spans.
func Start(ctx context.Context, service string, log *slog.Logger) (stop func()) {
	if !isRequested() {
		return func() {}
	}
	warnings := &rate.Sometimes{Interval: time.Minute}
	warn := func(err error) {
		warnings.Do(func() { log.Warn("exporting traces failed", telemetry.KeyReason, err) })
	}
	otel.SetErrorHandler(otel.ErrorHandlerFunc(warn))
	first, err := newExporter(ctx)
	if err != nil {
		warn(err)
		return func() {}
	}
	exporter := &renewing{current: first}
	defaults := resource.WithAttributes(
		attribute.String("service.name", service),
		attribute.String("service.version", version.Get().Version),
	)
	process, err := resource.New(ctx, defaults, resource.WithHost(), resource.WithFromEnv())
	if err != nil {
		warn(err) // the resource still has the valid attributes
	}
	provider := sdk.NewTracerProvider(sdk.WithBatcher(exporter), sdk.WithResource(process))
	unset := tracing.SetProvider(provider)
	log.Info("tracing enabled")
	return func() {
		unset()
		flushing, cancel := context.WithTimeout(context.WithoutCancel(ctx), flushTimeout)
		defer cancel()
		if err := provider.Shutdown(flushing); err != nil {
			warn(err)
			_ = exporter.Shutdown(flushing) // the provider would let it go on retrying
		}
	}
}

// isRequested differs from OpenTelemetry's default, which exports to localhost without any variable.
func isRequested() bool {
	if strings.EqualFold(os.Getenv("OTEL_SDK_DISABLED"), "true") || exporterName() == "none" {
		return false
	}
	return exporterName() != "" || option("ENDPOINT") != ""
}

func exporterName() string { return strings.ToLower(os.Getenv("OTEL_TRACES_EXPORTER")) }

func option(name string) string {
	return cmp.Or(os.Getenv("OTEL_EXPORTER_OTLP_TRACES_"+name), os.Getenv("OTEL_EXPORTER_OTLP_"+name))
}

// newExporter only selects the exporter, which reads its other variables itself. It does not connect yet.
func newExporter(ctx context.Context) (sdk.SpanExporter, error) {
	if name := exporterName(); name != "" && name != "otlp" {
		return nil, fmt.Errorf("OTEL_TRACES_EXPORTER: %w %q, expected otlp or none", errUnsupported, name)
	}
	switch protocol := strings.ToLower(option("PROTOCOL")); protocol {
	case "", "http/protobuf":
		return otlptracehttp.New(ctx)
	case "grpc":
		return otlptracegrpc.New(ctx)
	default:
		return nil, fmt.Errorf("OTEL_EXPORTER_OTLP_PROTOCOL: %w %q, expected http/protobuf or grpc",
			errUnsupported, protocol)
	}
}
