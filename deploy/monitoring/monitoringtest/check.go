package monitoringtest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"github.com/smeshery/smeshery/deploy/monitoring"
)

// Problem is a query that failed or returned no data.
type Problem struct {
	// Where names the dashboard and panel, or the alert.
	Where string
	Expr  string
	What  string
}

func (p Problem) String() string { return p.Where + ": " + p.What + "\n    " + p.Expr }

// response is a response of the query API.
type response struct {
	Status string
	Error  string
	Data   struct {
		Result []struct {
			Metric map[string]string
			Values [][2]any
			Value  [2]any
		}
		Groups []group
	}
}

type group struct{ Rules []rule }

type rule struct {
	Name, Health, LastError string
	Alerts                  []struct {
		State  string
		Labels struct{ Problem string }
	}
}

// firing returns the names of the problems for which the rule fires.
func (r *rule) firing() (names []string) {
	for _, alert := range r.Alerts {
		if alert.State == "firing" {
			names = append(names, cmp.Or(alert.Labels.Problem, r.Name))
		}
	}
	return names
}

// get returns the body of a reply. That includes most failures, because Prometheus explains them in the body.
func get(ctx context.Context, address string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, http.NoBody)
	if err != nil {
		return nil, err
	}
	reply, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = reply.Body.Close() }()
	body, err := io.ReadAll(io.LimitReader(reply.Body, 64<<20))
	failedSilently := reply.StatusCode != http.StatusOK && len(body) == 0
	if err == nil && failedSilently {
		err = errors.New(reply.Status)
	}
	if err == nil && reply.StatusCode == http.StatusServiceUnavailable {
		err = errors.New(reply.Status)
	}
	return body, err
}

func query(ctx context.Context, address string) (response, error) {
	var a response
	body, err := get(ctx, address)
	if err != nil {
		return a, err
	}
	if err := json.Unmarshal(body, &a); err != nil {
		return a, fmt.Errorf("prometheus: %w: %.200s", err, body)
	}
	if a.Status != "success" {
		return a, errors.New(a.Error)
	}
	return a, nil
}

// Rules evaluates the expressions of all alerts, and reads the health of the rules that
// Prometheus has loaded. firing are the names of the problems of firing alerts.
func Rules(ctx context.Context, prometheus string) (problems []Problem, firing []string, err error) {
	for _, a := range monitoring.Alerts() {
		_, err := query(ctx, prometheus+"/api/v1/query?"+url.Values{"query": {a.Expr}}.Encode())
		if ctx.Err() != nil {
			return nil, nil, context.Cause(ctx)
		}
		if err != nil {
			problems = append(problems, Problem{a.Name, a.Expr, err.Error()})
		}
	}
	loaded, err := query(ctx, prometheus+"/api/v1/rules?type=alert")
	if err != nil {
		return nil, nil, err
	}
	var rules []rule
	for _, g := range loaded.Data.Groups {
		rules = append(rules, g.Rules...)
	}
	for _, r := range rules {
		if r.Health == "err" {
			problems = append(problems, Problem{Where: r.Name, What: r.LastError})
		}
		firing = append(firing, r.firing()...)
	}
	if len(rules) == 0 {
		problems = append(problems, Problem{Where: "rules", What: "Prometheus has loaded no rules"})
	}
	return problems, firing, nil
}

// Series returns the current number of series for a selector.
func Series(ctx context.Context, prometheus, selector string) (int, error) {
	a, err := query(ctx, prometheus+"/api/v1/query?"+url.Values{"query": {selector}}.Encode())
	return len(a.Data.Result), err
}
