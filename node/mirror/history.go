package mirror

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"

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

	index := log[len(log)-1]
	theirs, err := m.readMirroredCommand(ctx, index)
	if err != nil || theirs == nil {
		return err
	}

	same, err := m.sameCommand(ctx, index, theirs)
	if err != nil {
		return err
	}
	if !same {
		return errs.New(errs.Conflict, "mirror-diverged", "the mirror's command %d differs from this node's: this "+
			"data directory was rolled back to an older copy and has diverged", index).
			WithHint("run `assay restore` from the mirror into a new directory, or give this node a mirror of its own")
	}
	m.historyChecked = true
	return nil
}

// readMirroredCommand returns the command at index, or nil if it is damaged or missing.
func (m *Mirror) readMirroredCommand(ctx context.Context, index uint64) ([]byte, error) {
	r, err := m.cfg.Objects.Get(ctx, logKey(index))
	if errs.Is(err, errs.NotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the mirrored command %d: %w", index, err)
	}
	defer r.Close()

	raw, err := io.ReadAll(r)
	if err != nil {
		return nil, fmt.Errorf("read the mirrored command %d: %w", index, err)
	}

	at, command, err := DecodeEntry(raw)
	if err != nil || at != index {
		return nil, nil // Verify reports and repairs the damage
	}
	return command, nil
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
