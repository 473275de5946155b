package api

import (
	"time"

	"github.com/assaydb/assay/storage/schema"
)

// Delivery is an entry in a list of deliveries.
type Delivery struct {
	ID          schema.ID     `json:"delivery_id"`
	Table       string        `json:"table"`
	Source      string        `json:"source"`
	Period      string        `json:"period"`
	State       string        `json:"state"` // live, superseded, reverted, retired, held, rejected or deletions
	SHA256      schema.Digest `json:"sha256"`
	BytesIn     int64         `json:"bytes_in"`
	RecordsIn   int64         `json:"records_in"`
	Accepted    int64         `json:"accepted"`
	Rejected    int64         `json:"rejected"`
	Deleted     int64         `json:"deleted"`                   // accepted rows since deleted by statements
	Excluded    int64         `json:"excluded,omitempty"`        // records of erased people, which were left out
	Shelved     int64         `json:"superseded_rows,omitempty"` // accepted rows that do not count under the key
	Change      *schema.ID    `json:"change,omitempty"`          // the DELETE or UPDATE that produced it
	Segments    int32         `json:"segments"`
	Bytes       int64         `json:"bytes"`
	LoadedAt    time.Time     `json:"loaded_at"`
	Added       uint64        `json:"added_index"`
	Append      bool          `json:"append,omitempty"`       // it adds to its slot, and replaces nothing
	HasQuestion bool          `json:"has_question,omitempty"` // it is held without rows, until a question is answered
	TakenBack   bool          `json:"taken_back,omitempty"`   // its sender has withdrawn it while it was held
	Amends      *schema.ID    `json:"amends,omitempty"`
	Amended     int64         `json:"amended"` // rejects corrected by live amendments
	Open        int64         `json:"open"`    // rejects not yet corrected
	Removed     uint64        `json:"removed_index,omitempty"`
	Superseded  *schema.ID    `json:"superseded_by,omitempty"`
	Replaced    []schema.ID   `json:"replaced"`
}

// Change is an executed DELETE or UPDATE statement.
type Change struct {
	ID         schema.ID         `json:"change_id"`
	Table      string            `json:"table"`
	Kind       string            `json:"kind"`  // delete or update
	State      string            `json:"state"` // live or reverted
	Statement  string            `json:"statement"`
	By         string            `json:"by"`
	At         time.Time         `json:"at"`
	Rows       int64             `json:"rows"`
	Deliveries []ChangedDelivery `json:"deliveries"`
	Index      uint64            `json:"catalog_index"`
}

// ChangedDelivery is a delivery written by a Change, with the deliveries it replaced.
type ChangedDelivery struct {
	ID       schema.ID   `json:"delivery_id"`
	Replaced []schema.ID `json:"replaced"`
	State    string      `json:"state"`
}
