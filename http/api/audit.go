package api

// AuditCheck asks for the audit log to be verified.
type AuditCheck struct {
	Heads []string `json:"heads,omitempty"` // from an earlier report; they must still be in the log
}

// AuditReport is the result of verifying the audit log, which is intact if there are no problems.
type AuditReport struct {
	Entries  int64    `json:"entries"`
	Dropped  int64    `json:"dropped"` // discarded for lack of a mirror
	Heads    []string `json:"heads"`   // the last entry of each node, as NODE:SEQ:HASH
	Problems []string `json:"problems"`
}
