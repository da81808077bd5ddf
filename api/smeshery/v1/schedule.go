package smesheryv1

// ScheduleText names the identity's PoET schedule for people, with a change that is under way.
func (x *Identity) ScheduleText() string {
	text := x.GetSchedule()
	if next := x.GetNextSchedule(); next != "" {
		text += ", then " + next
	}
	if x.GetOptions().GetSchedule() == "auto" {
		text += " (auto)"
	}
	return text
}
