package console

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/services/api-gateway/internal/actions"
)

type auditView struct {
	Forms   []form
	Actions []*pb.Action
	// Done is the action that has led here, Older the start of the next page; each may be 0.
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

// objectFields name what a form is for. A link can fill in only these: it must not suggest a coinbase.
var objectFields = []string{"identity", "disk", "worker"}

// formAddress returns the address of a submitted form's page, with its object.
func formAddress(r *http.Request) *url.URL {
	query := make(url.Values)
	for _, name := range objectFields {
		if value := strings.TrimSpace(r.PostFormValue(name)); value != "" {
			query.Set(name, value)
		}
	}
	return &url.URL{Path: r.URL.Path, RawQuery: query.Encode()}
}

// formOf returns the form of an address, with what the user has entered.
func (c *Console) formOf(r *request) (form, error) {
	for _, f := range c.forms(r.snapshot.Status) {
		if f.Name != r.text("id") {
			continue
		}
		for i, field := range f.Fields {
			if r.Method == http.MethodPost || slices.Contains(objectFields, field.Name) {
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
	// IsOutdated is set if Result replaces a preview that the user has confirmed.
	IsOutdated bool
	// IsSubmitted is set if the page answers a submission.
	IsSubmitted bool
}

// IsPreview reports whether the page shows effects that the user can confirm.
func (v formView) IsPreview() bool { return v.Result.GetConfirmation() != "" && v.Result.Action == nil }

// CanConfirm is false while a form has nothing to confirm yet.
func (v formView) CanConfirm() bool { return !v.NeedsPreview || v.IsPreview() }

// actionPage returns the page of forms, with the result or the failure of the last attempt if there is one.
func (c *Console) actionPage(result *pb.Change, failure error) page {
	return page{"action", "Confirm", "Actions", func(ctx context.Context, r *request) (any, error) {
		f, err := c.formOf(r)
		if err == nil && f.prepare != nil {
			err = f.prepare(ctx, r, &f)
		}
		view := formView{form: f, Failure: status.Convert(failure).Message(), IsSubmitted: r.Method == http.MethodPost}
		view.LacksCredential = errors.Is(failure, errNoCredential)
		if failure == nil {
			view.Result = result
			view.IsOutdated = r.isOutdated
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
	if r.formErr != nil {
		return nil, status.Errorf(codes.InvalidArgument, "form: %v", r.formErr)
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

// confirmOrPreview does what the user has seen in a preview, or what needs no preview. Otherwise it returns a preview.
func (f form) confirmOrPreview(ctx context.Context, r *request) (*pb.Change, error) {
	if !f.HasPreview {
		return f.do(ctx, r)
	}
	wantsPreview := r.text("preview") != ""
	if r.confirmation = r.text("confirmation"); r.confirmation != "" && !wantsPreview {
		done, err := f.do(ctx, r)
		if r.isOutdated = status.Code(err) == codes.Aborted; !r.isOutdated {
			return done, err
		}
	}
	r.dryRun = true
	preview, err := f.do(ctx, r)
	mustBeSeen := wantsPreview || r.isOutdated || f.NeedsPreview || preview.GetNeedsConfirmation()
	if err != nil || mustBeSeen || preview.NothingToDo {
		return preview, err
	}
	r.dryRun = false
	r.confirmation = preview.Confirmation
	return f.do(ctx, r)
}
