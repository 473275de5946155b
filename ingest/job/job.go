package job

import (
	"encoding/json"
	"time"

	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// State is a job's lifecycle state.
type State string

// The states. The last three are final.
const (
	Running   State = "RUNNING"
	Succeeded State = "SUCCEEDED"
	Failed    State = "FAILED"
	Canceled  State = "CANCELED"
)

// Ended reports whether the state is final.
func (s State) Ended() bool { return s != Running }

// Progress holds a job's counters. Which ones apply depends on its kind.
type Progress struct {
	Phase      string `json:"phase,omitempty"`
	Bytes      int64  `json:"bytes"`
	BytesTotal int64  `json:"bytes_total"` // 0: unknown
	Rows       int64  `json:"rows"`
	Rejects    int64  `json:"rejects"`
	Done       int64  `json:"done"`  // items done, out of Total
	Total      int64  `json:"total"` // 0: unknown
}

// PhaseStart records the time and progress at the start of a phase.
type PhaseStart struct {
	Progress
	At time.Time `json:"at"`
}

// Job is an immutable snapshot of a job.
type Job struct {
	ID      schema.ID         `json:"id"`
	Kind    string            `json:"kind"`
	Subject map[string]string `json:"subject,omitempty"` // table, source, period, upload, rehearse, inbox, object
	State   State             `json:"state"`
	Owner   permit.Owner      `json:"owner,omitzero"`
	Progress
	Started          time.Time        `json:"started_at"`
	Ended            *time.Time       `json:"ended_at,omitempty"`
	CancelRequested  bool             `json:"cancel_requested,omitempty"`
	RemainingSeconds float64          `json:"remaining_seconds,omitempty"` // an estimate for the current phase
	PiecesByNode     map[string]int64 `json:"pieces_by_node,omitempty"`
	Withheld         bool             `json:"-"`    // see pieces.Progress
	Runs             uint32           `json:"runs"` // number of starts; above 1 after a restart
	Phases           []PhaseStart     `json:"phases,omitempty"`
	Result           json.RawMessage  `json:"result,omitempty"` // depends on Kind; omitted from lists
	Failure          *Failure         `json:"failure,omitempty"`

	Event uint64 `json:"event"` // sequence number of the latest event
}

// Failure is the stored form of a job's error.
type Failure = pieces.Failure

// ErrUnknown returns the error for a missing job.
func ErrUnknown(id schema.ID) error {
	return errs.New(errs.NotFound, "unknown-job", "there is no job %s", id)
}
