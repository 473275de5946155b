package ingest

import (
	"io"

	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Mode determines what happens to the live deliveries of a slot.
type Mode uint8

// The modes.
const (
	ModeDefault Mode = iota // replace a named slot unless that drops results (see replace.go), else append
	ModeReplace
	ModeAppend
)

// BadRow is the policy for rows that cannot be loaded.
type BadRow uint8

// The policies for bad rows.
const (
	RejectRow  BadRow = iota // store it as a reject and continue, up to MaxRejects
	RejectFile               // refuse the file
)

// Request is one upload.
type Request struct {
	Table  string
	Source string // with Period, names the slot; if both are empty, the content hash does
	Period string

	Body     io.Reader
	Encoding string // Content-Encoding: "", "identity", "gzip" or "zstd"; also detected
	FileName string // optional; kept on the receipt

	Options   Options
	Template  string // defines the table if it is new: a list of columns, or another table's name
	Reference bool   // the table is a reference table, or is created as one
	Mode      Mode
	Force     bool      // load even if the same content was superseded
	OnlyNew   bool      // refuse the file if its slot has a delivery
	Amends    schema.ID // the delivery whose rejects this upload corrects, if any
	Ack       write.Ack
	Rehearse  bool // check everything, commit nothing
	FromInbox bool // whoever has put the file there is not the principal
	HasRival  bool // another object of that inbox has the same slot, so only Mode may replace it
	Spool     bool // examine the whole file before any of it is converted
	Remember  bool // remember Options.Reading even if it gives a column's own name another meaning

	// Intent, if set, is called with the delivery ID before the commit is proposed. A caller that persists the ID can
	// pass it to Loader.FindCommitted after a crash instead of loading again. An error fails the load.
	Intent func(delivery schema.ID) error

	// Admit, if set, is called once the content is known and is no duplicate. An error fails the load.
	Admit func(source, period string, content schema.Digest) error

	Progress func(Progress) // optional; called periodically, never concurrently; must not block

	consume  func(*batch.Batch) error // receives the rows of a rehearsal; see Loader.Convert
	onReject func(*reject.Record)     // sees every reject of a rehearsal
	part     *part                    // set by Loader.LoadSplit, which has read Body
	answer   *answering               // set by Loader.Answer, whose Body is the kept lines
	within   *enclosingTx             // nil if the load commits to the catalog itself

	appendsAnyway bool // Mode is that of a rolling export, not the sender's

	params map[string]string // as given to ParseRequest; repeated in proposed commands
}

// Progress reports how far a load has advanced.
type Progress struct {
	Phase   Phase `json:"phase"`
	Bytes   int64 `json:"bytes"` // decoded bytes of the current phase
	Rows    int64 `json:"rows"`
	Rejects int64 `json:"rejects"`
}

// Phase is a step of a load.
type Phase string

// The phases, in order. A declared table has no PhaseInspect: its file is converted as it arrives.
const (
	PhaseInspect Phase = "inspect" // receive and infer types over the whole file
	PhaseConvert Phase = "convert" // scan, convert, sort, write
	PhaseSeal    Phase = "seal"    // fsync and read back
	PhaseMirror  Phase = "mirror"
	PhaseCommit  Phase = "commit"
	PhaseDone    Phase = "done"
)

// MaxSlotNameBytes bounds source and period.
const MaxSlotNameBytes = 256

// validate checks the request without reading its body.
func (r *Request) validate() error {
	if err := schema.ValidateName("table", r.Table); err != nil {
		return err
	}

	for _, f := range []struct{ what, v string }{{"source", r.Source}, {"period", r.Period}} {
		if err := validateSlotName(f.what, f.v); err != nil {
			return err
		}
	}

	if r.Body == nil {
		return errs.New(errs.Invalid, "empty-body", "the upload has no body")
	}
	if !r.Amends.IsZero() && r.Mode == ModeReplace {
		return errs.New(errs.Invalid, "amend-appends",
			"a delivery that corrects another is added to its slot and replaces nothing").WithHint("use mode=append")
	}
	return r.Options.Validate()
}

func validateSlotName(what, v string) error {
	if len(v) > MaxSlotNameBytes {
		return errs.New(errs.Invalid, "bad-"+what, "%s is %d bytes long, at most %d are allowed",
			what, len(v), MaxSlotNameBytes)
	}
	if !source.IsPrintable(v) {
		return errs.New(errs.Invalid, "bad-"+what, "%s %q is not printable UTF-8", what, v)
	}
	return nil
}

// named reports whether the slot has a name, so that a later delivery can replace this one.
func (r *Request) named() bool { return r.Source != "" || r.Period != "" }

func (r *Request) replaces() bool {
	return r.Mode == ModeReplace || r.Mode == ModeDefault && r.named() && r.Amends.IsZero()
}

// reinstates reports whether the sender wants rows to count that a statement has deleted or updated.
func (r *Request) reinstates() bool { return r.Force && !r.replaces() && !r.appendsAnyway }
