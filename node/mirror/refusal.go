package mirror

import (
	"github.com/assaydb/assay/storage/errs"
)

// Why a node is not the mirror's writer. Data directories store these.
const (
	reasonTakenOver = "another cluster with this catalog has taken the mirror over"
	reasonInUse     = "another copy of this data directory is writing to the mirror (%s)"
	reasonAhead     = "this data directory is an old copy: the mirror has later changes"
	reasonDiverged  = "this data directory is a copy that has diverged: the mirror has other changes"
)

// RefusalAdvice says how a node goes on that is not the writer.
const RefusalAdvice = "stop it and use the other, or restore the newest state with assay restore; for a drill, " +
	"start it with --mirror none; to make it the writer, run assay mirror take-over"

// IsReplaced reports whether the mirror has shown that this node's cluster is not its writer. That is final.
func (m *Mirror) IsReplaced() bool { return m.RefusalReason() != "" }

// RefusalReason says why IsReplaced holds, or is empty.
func (m *Mirror) RefusalReason() string {
	if reason := m.ownership.refusal.Load(); reason != nil {
		return *reason
	}
	return ""
}

// Refusal is IsReplaced as an error.
func (m *Mirror) Refusal() error {
	if !m.IsReplaced() {
		return nil
	}
	return errs.New(errs.Conflict, codeForeign, "this node must not write to %s: %s", m.cfg.Objects, m.RefusalReason()).
		WithHint(RefusalAdvice)
}

// giveUp ends this node's part in the mirror for good, and returns Refusal.
func (m *Mirror) giveUp(reason string) error {
	if m.ownership.refusal.CompareAndSwap(nil, &reason) {
		if err := m.cfg.Directory.refuse(m.cfg.Objects.String(), m.cfg.Location, reason); err != nil {
			m.log.Error("the data directory cannot note that it is not the mirror's writer", "error", err)
		}
		m.finishPass(m.Refusal(), 0) // which wakes those who wait
		m.notify()
	}
	return m.Refusal()
}
