package console

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/services/api-gateway/internal/actions"
)

type auditView struct {
	Forms   []form
	Actions []*pb.Action
	// Done is the action that led here, Older the start of the next page; each may be 0.
	Done, Older int64
}

func (c *Console) audit(ctx context.Context, r *request) (any, error) {
	found, err := c.Actions.ListActions(ctx, &pb.ListActionsRequest{
		Before: int64(r.numberUpTo("before", math.MaxInt64)),
	})
	v := auditView{
		Forms: c.forms(r.snapshot.Status), Actions: found.GetActions(),
		Done: int64(r.numberUpTo("done", math.MaxInt64)),
	}
	if len(v.Actions) == actions.PageSize {
		v.Older = v.Actions[len(v.Actions)-1].Id
	}
	return v, err
}

// formOf returns the form of an address, with what the user has entered. A link can fill in only
// the identity, the disk or the worker: it must not suggest a coinbase.
func (c *Console) formOf(r *request) (form, error) {
	for _, f := range c.forms(r.snapshot.Status) {
		if f.Name != r.text("id") {
			continue
		}
		for i, field := range f.Fields {
			if r.Method == http.MethodPost || slices.Contains([]string{"identity", "disk", "worker"}, field.Name) {
				f.Fields[i].Value = r.text(field.Name)
			}
		}
		return f, nil
	}
	return form{}, notFound("There is no action %.40q.", r.text("id"))
}

type formView struct {
	form
	Failure string
	// LacksCredential is set if the last attempt had neither the key of the session nor the token.
	LacksCredential bool
	// Result is that of a preview, or has a secret that the audit must not show; nil if there is none.
	Result *pb.Change
	// AwaitsPreview is set while a form has nothing to confirm yet.
	AwaitsPreview bool
	// Previewed has the entries whose effects the page shows; empty if it shows none.
	Previewed string
}

// actionPage returns the page of forms, with the result or the failure of the last attempt if there is one.
func (c *Console) actionPage(result *pb.Change, failure error) page {
	return page{"action", "Confirm", "Actions", func(_ context.Context, r *request) (any, error) {
		f, err := c.formOf(r)
		view := formView{form: f, Failure: status.Convert(failure).Message()}
		view.LacksCredential = errors.Is(failure, errNoCredential)
		if failure == nil {
			view.Result = result
		}
		if isPreview := view.Result != nil && result.Action == nil; isPreview {
			view.Previewed = f.entries()
		}
		for i := range f.Fields {
			if f.Fields[i].IsConfirmation() {
				f.Fields[i].Value = fmt.Sprint(f.Fields[i].confirms(view.Result))
				view.AwaitsPreview = f.Risky && view.Result == nil
			}
		}
		return view, err
	}}
}

// action leads to the audit, or shows the form again with a preview, a secret, or the reason of the failure.
func (c *Console) action(w http.ResponseWriter, r *request) {
	done, err := c.perform(r)
	if err == nil && done.Action != nil && done.Command == "" {
		extendDeadline(w)
		http.Redirect(w, r.Request, fmt.Sprintf("/actions?done=%d", done.Action.Id), http.StatusSeeOther)
		return
	}
	r.parseErr = nil // the form is shown again with the error, and not replaced by an error page
	f := c.load(r, c.actionPage(done, err))
	if err != nil {
		f.code, _ = describe(err)
	}
	c.write(w, f)
}

var errNoCredential = status.Error(codes.PermissionDenied,
	"nothing was done: a cookie alone does not authorize actions; enter the operator token, or sign in again")

// perform runs the action of a submitted form in the user's name, if the user is an operator.
func (c *Console) perform(r *request) (*pb.Change, error) {
	if !r.user.Operator() {
		c.refused.WithLabelValues("role").Inc()
		return nil, status.Error(codes.PermissionDenied, "nothing was done: actions require the operator role")
	}
	// A field that was dropped would have its default, such as all identities instead of one.
	if err := r.ParseForm(); err != nil {
		return nil, status.Errorf(codes.InvalidArgument, "form: %v", err)
	}
	if r.user.Session && !c.hasCredential(r.Request) {
		c.refused.WithLabelValues("token").Inc()
		return nil, errNoCredential
	}
	f, err := c.formOf(r)
	if err != nil {
		return nil, err
	}
	who := fmt.Sprintf("%.200s (console, %s)", r.user.Name, remoteAddr(r.Request))
	return f.confirmOrPreview(actions.WithActor(r.Context(), who), r)
}

// confirmOrPreview runs an action, unless the user has asked for its preview. It also returns only the preview if the
// effects need a confirmation, and the user has not seen them for exactly these entries.
func (f form) confirmOrPreview(ctx context.Context, r *request) (*pb.Change, error) {
	wantsPreview := r.text("preview") != ""
	hasSeenEffects := r.text("previewed") == f.entries()
	if f.HasPreview && (wantsPreview || !hasSeenEffects) {
		r.dryRun = true
		preview, err := f.do(ctx, r)
		if err != nil || wantsPreview || preview.NeedsConfirmation {
			return preview, err
		}
		r.dryRun = false
	}
	return f.do(ctx, r)
}
