package api

// AccessChanges are made in their order, and take effect all at once or not at all.
type AccessChanges struct {
	Changes []AccessChange `json:"changes"`
}

// AccessChange has exactly one member. Removing what does not exist is no error.
type AccessChange struct {
	Grant  *Grant   `json:"grant,omitempty"`
	Revoke *Grant   `json:"revoke,omitempty"`
	User   *NewUser `json:"user,omitempty"` // changes an existing one, but not its password, roles or tokens
	Rule   string   `json:"rule,omitempty"` // a statement that creates or drops a mask or row policy

	// These delete one entry of an account's "grants" or "revoked", whichever columns or sources it lists. Unlike
	// Revoke and Grant, they change no other.
	RemoveGrant      *Grant `json:"remove_grant,omitempty"`
	RemoveRevocation *Grant `json:"remove_revocation,omitempty"`
}
