package graft

import (
	"fmt"
	"strings"

	"github.com/assaydb/assay/storage/schema"
)

// Note tells the operator what became of one thing that differs between the backup and the newest state.
type Note struct {
	Kind    string  `json:"kind"` // such as "schedule"
	Name    string  `json:"name"`
	Outcome Outcome `json:"outcome"`
	Detail  string  `json:"detail,omitempty"`
	Do      string  `json:"do,omitempty"` // how to go on
}

// Outcome is what became of it.
type Outcome string

// The outcomes.
const (
	Taken    Outcome = "newest"   // it is as in the newest state
	Removed  Outcome = "removed"  // it stays removed
	Absent   Outcome = "absent"   // it is newer than the backup, which has none of its rows
	Returned Outcome = "returned" // it was deleted, and is back
	Closed   Outcome = "closed"   // it is back, but not for everybody whose grants reach it
	Waiting  Outcome = "waiting"  // it does nothing until somebody decides
	Resumed  Outcome = "resumed"  // it goes on by itself
)

// Object returns the kind and the name.
func (n Note) Object() string { return n.Kind + " " + n.Name }

func (p *plan) note(n Note) { p.notes = append(p.notes, n) }

func (p *plan) noteTable(t *schema.Table, outcome Outcome, detail, do string) {
	kind := t.Noun()
	switch {
	case t.Summary:
		kind = "materialized view"
	case t.Release:
		kind = "release"
	}
	p.note(Note{kind, t.Name, outcome, detail, do})
}

// outcomeOf describes a rule that differs, by its newest body.
func outcomeOf(body string) Outcome {
	if body == "" {
		return Removed
	}
	return Taken
}

func listSome(names []string) string {
	const most = 10
	if len(names) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
	}
	return strings.Join(names, ", ")
}
