package mirror

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/assaydb/assay/storage/errs"
)

// checkHistory compares, once, the newest mirrored command with the local one at the same index. Comparing indexes is
// not enough: a data directory rolled back to an old copy eventually catches up with different commands.
func (m *Mirror) checkHistory(ctx context.Context) error {
	m.mu.Lock()
	log, gap := m.shipped.log, m.needSnapshot
	m.mu.Unlock()
	if m.historyChecked || gap || len(log) == 0 {
		m.historyChecked = true
		return nil
	}

	// A damaged end of the log would stop a restore, so a snapshot must replace it. That waits for the comparison,
	// since it would also replace a history that is not this node's.
	var damaged []logObject
	for _, o := range slices.Backward(log) {
		theirs, err := m.readLastCommand(ctx, o)
		if err != nil {
			return err
		}
		if theirs == nil {
			damaged = append(damaged, o)
			continue
		}
		if err := m.compareCommand(ctx, o.last, theirs); err != nil {
			return err
		}
		break
	}

	for _, o := range damaged {
		m.log.Warn("the end of the mirrored log is damaged, and a snapshot replaces it", "object", o.key())
		m.markCatalogDamaged(o.key(), o.last)
	}
	m.historyChecked = true
	return nil
}

func (m *Mirror) compareCommand(ctx context.Context, index uint64, theirs []byte) error {
	same, err := m.sameCommand(ctx, index, theirs)
	if err != nil {
		return err
	}
	if !same {
		return errs.New(errs.Conflict, "mirror-diverged", "the mirror's command %d differs from this node's: this "+
			"data directory was rolled back to an older copy and has diverged", index).
			WithHint("run `assay restore` from the mirror into a new directory, or give this node a mirror of its own")
	}
	return nil
}

// readLastCommand returns nil if the object is damaged or missing.
func (m *Mirror) readLastCommand(ctx context.Context, o logObject) ([]byte, error) {
	entries, err := readLogObject(ctx, m.cfg.Objects, o)
	switch {
	case errs.Is(err, errs.NotFound), errs.Is(err, errs.Corrupt):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("read the mirrored command %d: %w", o.last, err)
	}
	return entries[len(entries)-1].command, nil
}

// sameCommand reports whether the local command at index equals theirs. A compacted command counts as equal.
func (m *Mirror) sameCommand(ctx context.Context, index uint64, theirs []byte) (same bool, err error) {
	found := errors.New("found")
	err = m.cfg.Catalog.Applied(ctx, index-1, func(_ uint64, command []byte) error {
		same = bytes.Equal(command, theirs)
		return found
	})
	switch {
	case errors.Is(err, found):
		return same, nil
	case errs.Is(err, errs.Gone):
		return true, nil
	}
	return false, err
}
