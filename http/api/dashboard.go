package api

import (
	"time"

	"github.com/assaydb/assay/raft/jsontypes/saved"
)

// Dashboard is a page of cards. A PUT accepts what a GET returned: it reads the members of saved.Dashboard, takes
// Version as the version to replace, and lets an administrator choose the Owner.
type Dashboard struct {
	Name string `json:"name,omitempty"`
	saved.Dashboard
	URL        string    `json:"url,omitempty"` // the path of its page in the console
	Owner      string    `json:"owner,omitempty"`
	Version    uint64    `json:"version,omitempty"`
	CreatedAt  time.Time `json:"created_at,omitzero"`
	UpdatedAt  time.Time `json:"updated_at,omitzero"`
	Editable   bool      `json:"editable,omitempty"`    // the caller is its owner or an administrator
	SharedWith []string  `json:"shared_with,omitempty"` // users and roles; shown if it is Editable
}

// Filter restricts every table of a query that has the column. Values and bounds are strings, numbers or booleans; a
// value may be null. Without any, it restricts nothing.
type Filter struct {
	Name   string `json:"name,omitempty"` // a query that mentions :NAME gets the values instead
	Column string `json:"column"`
	Table  string `json:"table,omitempty"` // the only table that it applies to
	Values []any  `json:"values,omitempty"`
	From   any    `json:"from,omitempty"`
	To     any    `json:"to,omitempty"`
}

// Origin is the column of a table or view that a column of a result shows. It is empty for a computed one.
type Origin struct {
	Table  string `json:"table,omitempty"`
	Column string `json:"column,omitempty"`
}

// BlockedCard is one that a reader of a dashboard cannot run.
type BlockedCard struct {
	Reader string   `json:"reader"` // a user or role
	Card   int      `json:"card"`   // from 1
	Title  string   `json:"title,omitempty"`
	Tables []string `json:"tables,omitempty"` // that they may not read; otherwise they lack a column, view or function
}
