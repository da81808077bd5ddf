package smesheryv1

// Outcome is one word for how far an action is: started, done, cancelled, failed, or unknown if no result was stored.
func (a *Action) Outcome() string {
	switch {
	case a.GetRunning():
		return "started"
	case a.GetCancelled():
		return "cancelled"
	case a.GetError() != "":
		return "failed"
	case a.GetEnded():
		return "done"
	default:
		return "unknown"
	}
}

// AsChange returns the reply of a method that returns an Action in the form of the other methods.
func (a *Action) AsChange() *Change {
	if preview := a.GetPreview(); preview != nil {
		return preview
	}
	return &Change{Action: a}
}

// AsChange returns the fields that the reply shares with Change.
func (r *DrainDiskResponse) AsChange() *Change {
	return &Change{
		Action: r.GetAction(), Effects: r.GetEffects(), NeedsConfirmation: r.GetNeedsConfirmation(),
		Deletable: r.GetDeletable(), Initialized: r.GetInitialized(), Confirmation: r.GetConfirmation(),
		NothingToDo: r.GetNothingToDo(),
	}
}

// Selectors returns all selectors of the request.
func (r *SetCoinbaseRequest) Selectors() []string {
	if r.Identity == "" {
		return r.Identities
	}
	return append([]string{r.Identity}, r.Identities...)
}
