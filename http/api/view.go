package api

import "github.com/assaydb/assay/raft/jsontypes/saved"

// View is the definition of a view or a materialized view.
type View struct {
	Name         string   `json:"name"`
	SQL          string   `json:"sql"`
	Columns      []string `json:"columns,omitempty"`       // absent if they have the query's own names
	QueryColumns []string `json:"query_columns,omitempty"` // what the query of a plain view returned when it was saved
	Definer      bool     `json:"definer,omitempty"`       // it is read with its owner's rights
	Materialized bool     `json:"materialized,omitempty"`
	Snapshot     bool     `json:"snapshot,omitempty"`  // a materialized view that keeps its rows until REFRESH
	Database     string   `json:"database,omitempty"`  // of the tables that SQL names without one
	TimeZone     string   `json:"time_zone,omitempty"` // absent if the view always follows its reader
}

// Function is the definition of a stored function.
type Function struct {
	Name string `json:"name"`
	saved.Function
}

// Ownership names the user whose rights a definition has, or who alone sees a private table.
type Ownership struct {
	Kind          string `json:"kind"` // such as table, materialized_view or endpoint
	Name          string `json:"name"`
	Owner         string `json:"owner,omitempty"` // absent if that user was dropped
	Administrator bool   `json:"administrator,omitempty"`
	RunsAsOwner   bool   `json:"runs_as_owner,omitempty"` // it stops when its owner is dropped
	Study         string `json:"study,omitempty"`         // through which it reads, and with which it stops
	ETag          string `json:"etag,omitempty"`
}

// OwnerChange gives an object to another user.
type OwnerChange struct {
	Owner string `json:"owner"`
}

// Release is the definition of a table of protected counts.
type Release struct {
	Name      string   `json:"name"`
	SQL       string   `json:"sql"`
	Rule      string   `json:"rule"`                // noisy or rounded
	Excluding []string `json:"excluding,omitempty"` // lists of those who opted out
	Only      []string `json:"only,omitempty"`      // lists of those who may be counted
	Database  string   `json:"database,omitempty"`  // of unqualified names
	TimeZone  string   `json:"time_zone,omitempty"`
}
