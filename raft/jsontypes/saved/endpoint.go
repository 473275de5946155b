package saved

import "encoding/json"

// Whose rights an endpoint runs with.
const (
	RunAsCaller = "caller"
	RunAsOwner  = "owner"
)

// Endpoint is a query with a URL. Package planner/endpoint checks and runs it.
type Endpoint struct {
	SQL         string      `json:"sql,omitempty"`
	Description string      `json:"description"`
	Parameters  []Parameter `json:"parameters"`
	RunAs       string      `json:"run_as,omitempty"`   // default: RunAsCaller
	Database    string      `json:"database,omitempty"` // of the tables that SQL names without one
	Zone        string      `json:"tz,omitempty"`       // default: UTC
}

// Parameter declares a :NAME of a stored query. Values stay in JSON as they were written, so numbers keep their digits.
type Parameter struct {
	Name        string            `json:"name"`
	Type        string            `json:"type"` // of SQL, such as VARCHAR or DATE
	Description string            `json:"description,omitempty"`
	List        bool              `json:"list,omitempty"`    // it takes several values, for IN (:NAME)
	Default     json.RawMessage   `json:"default,omitempty"` // absent if a value is required; null binds NULL
	Allowed     []json.RawMessage `json:"allowed,omitzero"`  // absent: any value of the type
}
