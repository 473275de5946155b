package api

// TableAccess says what a user or role sees of a table: the cells that at least one part shows.
type TableAccess struct {
	Parts   []TablePart    `json:"parts"`
	Reasons []AccessReason `json:"reasons"`
}

// TablePart is what one role shows by itself.
type TablePart struct {
	Through string            `json:"through"`        // the role, or the user
	Rows    string            `json:"rows,omitempty"` // a condition in SQL; absent for all rows
	Clear   []string          `json:"clear"`
	Masked  map[string]string `json:"masked"` // the method for each column
	Hidden  []string          `json:"hidden,omitempty"`
}

// AccessReason is a row of EXPLAIN ACCESS.
type AccessReason struct {
	Subject string `json:"subject"`
	Effect  string `json:"effect"`
	Rule    string `json:"decided_by"`
}
