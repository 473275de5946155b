package job

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/assaydb/assay/storage/durable"
	"github.com/assaydb/assay/storage/errs"
)

// A job record is the JSON of a Job.
const (
	recordKind    = "job"
	recordVersion = 1
	recordSuffix  = ".job"
)

func (reg *Registry) path(id string) string { return filepath.Join(reg.cfg.Dir, id+recordSuffix) }

func (reg *Registry) writeRecord(j *Job) error {
	body, err := json.Marshal(j)
	if err != nil {
		return fmt.Errorf("record job %s: %w", j.ID, err)
	}
	return durable.Write(reg.path(j.ID.String()), recordKind, recordVersion, append(body, '\n'))
}

func (reg *Registry) readRecord(name string) (j Job, err error) {
	version, body, err := durable.Read(reg.path(name), recordKind)
	if err != nil {
		return j, err
	}
	if version != recordVersion {
		return j, errs.New(errs.Corrupt, "job-version", "job %s has record version %d, this node reads %d",
			name, version, recordVersion)
	}
	if err := json.Unmarshal(body, &j); err != nil {
		return j, errs.New(errs.Corrupt, "bad-record", "job %s cannot be read: %w", name, err)
	}

	if j.ID.String() != name {
		return j, errs.New(errs.Corrupt, "bad-record", "the record of job %s is that of %s", name, j.ID)
	}
	return j, nil
}

// loadRecords quarantines damaged records, since history must not prevent a node from starting.
func (reg *Registry) loadRecords() error {
	if err := durable.MkdirAll(reg.cfg.Dir); err != nil {
		return err
	}

	names, err := durable.Names(reg.cfg.Dir, recordSuffix)
	if err != nil {
		return err
	}

	kinds := map[string]bool{}
	for _, name := range names {
		j, err := reg.readRecord(name)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			reg.cfg.Logger.Warn("quarantining damaged job record", "error", err)
			if err := os.Rename(reg.path(name), reg.path(name)+".damaged"); err != nil {
				return fmt.Errorf("quarantine damaged record: %w", err)
			}
			continue
		}

		j.Result = nil
		reg.jobs[j.ID] = &entry{Job: j, changed: make(chan struct{})}
		kinds[j.Kind] = true
	}

	for kind := range kinds {
		reg.trimHistory(kind)
	}
	return nil
}

// marshalResult encodes a result, or a placeholder if it is too large.
func marshalResult(v any) json.RawMessage {
	text, err := json.Marshal(v)
	if err != nil {
		panic("BUG: job: result does not marshal: " + err.Error())
	}
	if string(text) == "null" {
		return nil
	}
	if len(text) > MaxResultBytes {
		return json.RawMessage(fmt.Sprintf(`{"too_large_to_keep":%d}`, len(text)))
	}
	return text
}
