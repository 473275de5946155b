package api

// Source is an entry of the list of hospitals.
type Source struct {
	Code        string   `json:"source"` // as in _source; a PUT may leave it out
	Name        string   `json:"name,omitempty"`
	Contacts    []string `json:"contacts,omitempty"` // left out for callers who may not see them
	FirstPeriod string   `json:"first_period,omitempty"`
	LastPeriod  string   `json:"last_period,omitempty"`

	// DistinctFrom lists other hospitals whose codes differ from this one only in case or blanks. Only an
	// administrator changes it. A PUT without it keeps it, and an empty list clears it.
	DistinctFrom []string `json:"distinct_from,omitzero"`
}

// SourceImport is the outcome of importing a file of hospitals.
type SourceImport struct {
	Added     int      `json:"added"`
	Changed   int      `json:"changed"`
	Unchanged int      `json:"unchanged"`
	Warnings  []string `json:"warnings"`
}

// InvitationRequest asks for a link with which a user sets a password.
type InvitationRequest struct {
	ValidFor string `json:"valid_for,omitempty"` // such as 48h; default 7 days, at most 30
}

// InvitationAnswer accepts an invitation.
type InvitationAnswer struct {
	Code     string `json:"code"`               // from the fragment of the link
	Password string `json:"password,omitempty"` // without it, the invitation is only checked
}

// Invitee is the user for whom an invitation is meant.
type Invitee struct {
	User string `json:"user"`
}

// Sender is a source that a table expects, or that has sent it a file.
type Sender struct {
	Source string `json:"source"`
}
