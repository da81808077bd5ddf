package apigateway

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/dialer"
	"github.com/smeshery/smeshery/services/api-gateway/internal/webhook"
)

// addWebhook adds the sender of problems to the functions that run beside the listeners.
func (s *Service) addWebhook() *webhook.Sender {
	sender := webhook.New(webhook.Config(s.cfg.Webhook), webhook.Deps{
		Snapshot: s.monitor.Last, Now: s.deps.Now, Log: s.deps.Log, Registry: s.deps.Registry,
		Transport: dialer.HTTP.Transport,
		Notify: func(state contract.WebhookState) {
			_ = bus.Notify(s.deps.Bus, contract.WebhookStates(), state) // without NATS, all gateways send
		},
	})
	s.background = append(s.background, func(ctx context.Context) error {
		queue := bus.Queue{Length: 16}
		_, err := bus.Subscribe(ctx, s.deps.Bus, contract.WebhookStates(), queue, sender.Receive)
		if err != nil {
			return fmt.Errorf("states of the webhook: %w", err)
		}
		sender.Run(ctx)
		return nil
	})
	return sender
}
