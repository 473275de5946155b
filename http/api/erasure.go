package api

// ErasureRequest is the body of POST /v1/erasures.
type ErasureRequest struct {
	Subjects []ErasureSubject `json:"subjects"`
	DryRun   bool             `json:"dry_run,omitempty"`
}

// ErasureSubject is a person to erase.
type ErasureSubject struct {
	Identifier string `json:"identifier"`
	Source     string `json:"source,omitempty"` // required if any table has its subject PER SOURCE
	// Twins confirms that the identifier means the same person in the sources that differ only in case or blanks.
	Twins bool `json:"twins,omitempty"`
	// OtherNumbers also erases the numbers from which, or to which, all rows of this one have moved.
	OtherNumbers bool `json:"other_numbers,omitempty"`
	// AsWritten confirms an identifier that nobody has, although a stored one differs only in zeros, case or blanks.
	AsWritten bool `json:"as_written,omitempty"`
}
