package erasure

import (
	"time"

	"github.com/assaydb/assay/storage/schema"
)

// MaxSubjects is the number of people in one request.
const MaxSubjects = 10_000

// Subject is a person to erase.
type Subject struct {
	Identifier string `json:"identifier"`
	Source     string `json:"source,omitempty"` // required if any table has its subject PER SOURCE
	// Twins confirms that the identifier means the same person in the sources that differ only in case or blanks.
	Twins bool `json:"twins,omitempty"`
	// OtherNumbers also erases the numbers from which, or to which, all rows of this one have moved.
	OtherNumbers bool `json:"other_numbers,omitempty"`
	// AsWritten confirms an identifier that nobody has, although a stored one differs only in zeros, case or blanks.
	AsWritten bool `json:"as_written,omitempty"`
}

// SimilarNumber is a stored number that differs only in leading zeros, case or blanks from a subject who has no rows.
type SimilarNumber struct {
	Position int `json:"position"` // of the subject in the request, from 1
	// Identifier is empty unless the author of the request reads it in clear.
	Identifier string `json:"identifier,omitempty"`
}

// OtherNumber is a number that a subject has had before or since.
type OtherNumber struct {
	Position int `json:"position"` // of the subject in the request, from 1
	Number
	Erased bool `json:"erased"` // the request includes it
}

// State is how far an erasure has come.
type State string

// The states.
const (
	Planned State = "planned" // a dry run: nothing was changed
	Running State = "running" // some queries may still show the people
	Waiting State = "waiting" // no query shows them, but some places are pending or have a date
	Done    State = "done"    // every place is done or beyond reach
)

// Report is the account of an erasure. Only that of a dry run, which is never stored, holds identifiers.
type Report struct {
	// KeepsHistory says that the earlier versions of Tables stay readable, without the people.
	KeepsHistory bool `json:"keeps_history,omitempty"`

	ID          schema.ID `json:"id,omitzero"` // none in a dry run
	State       State     `json:"state"`
	By          string    `json:"by,omitempty"`
	RequestedAt time.Time `json:"requested_at"`
	Subjects    int       `json:"subjects"`
	// Unmatched has the positions in the request, from 1, of those who were found nowhere. Only a dry run sets it.
	Unmatched []int   `json:"unmatched,omitempty"`
	Tables    []Table `json:"tables"` // those in which something was found
	Places    []Place `json:"places"`
	Error     string  `json:"error,omitempty"` // why the last attempt stopped; it is repeated

	// NobodyMatched says that the search is over, and has found none of the people anywhere.
	NobodyMatched bool `json:"nobody_matched,omitempty"`

	// Similar has the numbers for which the erasure is refused without Subject.AsWritten. Only a dry run sets it.
	Similar []SimilarNumber `json:"similar,omitempty"`

	// OtherNumbers names the subjects' other numbers. Only a dry run sets it.
	OtherNumbers []OtherNumber `json:"other_numbers,omitempty"`
	OthersErased int           `json:"other_numbers_erased,omitempty"`
	OthersRemain int           `json:"other_numbers_remaining,omitempty"`
	// OthersIn names the tables that have rows under the remaining numbers, once they have been searched.
	OthersIn []string `json:"other_numbers_in,omitempty"`
}

// Table counts what an erasure removes from one table.
type Table struct {
	Name       string `json:"table"`
	Rows       int64  `json:"rows"`       // the current ones, those of held deliveries, or those current at a drop
	Rejects    int64  `json:"rejects"`    // rejected records that are blanked
	Deliveries int64  `json:"deliveries"` // live ones that are rewritten
	Held       int64  `json:"held"`       // held ones that are rewritten
	// Versions counts the replaced, reverted or dropped deliveries that can no longer be restored. With these or with
	// Deliveries, the table can no longer be read as it was before the erasure, unless Report.KeepsHistory.
	Versions int64 `json:"versions"`
	// EarlierRows counts the superseded, updated and deleted versions of results that a table with a key keeps.
	EarlierRows int64 `json:"earlier_rows"`
}

// PlaceState says whether a place can still hold the people.
type PlaceState string

// The states of a place.
const (
	PlacePending PlaceState = "pending"
	PlaceDone    PlaceState = "done"
	PlaceUntil   PlaceState = "until"
	BeyondReach  PlaceState = "beyond-reach"
)

// Place is somewhere that data about a person can be.
type Place struct {
	Name   string     `json:"place"` // such as "rejects" or "node n3"
	State  PlaceState `json:"state"`
	Until  time.Time  `json:"until,omitzero"`
	Detail string     `json:"detail"` // a sentence for people
}
