package consensus

import (
	"cmp"
	"context"
	"sync"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// RaiseLevel raises the cluster's format level, unless it is that high already. It fails as CheckLevel does. Propose
// calls it for a command that needs it; a feature that changes some other format must call it before its first write.
//
// An older node that joins between the check and the command is shut out like one that comes later.
func (l *Log) RaiseLevel(ctx context.Context, to catalog.Level) error {
	if l.hasLevel(to) {
		return nil
	}
	if err := l.Barrier(ctx); err != nil { // the list of members must be complete
		return err
	}
	if err := l.CheckLevel(ctx, to); err != nil || l.hasLevel(to) {
		return err
	}

	if _, err := l.proposeEncoded(ctx, catalog.Encode(catalog.RaiseLevel(to))); err != nil {
		return err
	}
	l.conf.Logger.Info("raised the format level", "format_level", int(to))
	return nil
}

func (l *Log) hasLevel(level catalog.Level) bool {
	return catalog.LevelBase.Covers(level) || l.Snapshot().Level().Covers(level)
}

// CheckLevel returns nil if the cluster has a format level, or if every member answers that it supports it. Otherwise
// the code is "upgrade-incomplete", and the error wraps catalog.ErrOlderMember if a member is known to be too old.
func (l *Log) CheckLevel(ctx context.Context, level catalog.Level) error {
	if !catalog.MaxLevel.Covers(level) {
		return catalog.ErrLevelUnsupported("the request", level)
	}
	if l.hasLevel(level) || l.conf.Network == nil {
		return nil
	}

	members := l.Snapshot().Members()
	older, silent := make([]error, len(members)), make([]error, len(members))
	var wg sync.WaitGroup
	for i, m := range members {
		if m.ID == l.conf.NodeID {
			continue
		}
		wg.Go(func() {
			if supported, err := l.conf.SupportedLevel(ctx, m.ID); err != nil {
				silent[i] = errs.New(errs.Conflict, codeUpgradeIncomplete,
					"every node must support format level %d, but node %s is unreachable: %w", level, m.ID, err).
					WithHint("start that node, or remove it if it is lost, then try again")
			} else if !supported.Covers(level) {
				older[i] = errs.New(errs.Conflict, codeUpgradeIncomplete,
					"every node must support format level %d, but node %s %w, which supports up to %d",
					level, m.ID, catalog.ErrOlderMember, supported).WithHint("upgrade every node, then try again")
			}
		})
	}
	wg.Wait()
	return cmp.Or(append(older, silent...)...)
}

// Done is closed once the log applies no more commands: after Close, or when it meets one of a later release. The node
// must then stop serving, because its catalog may lack a restriction.
func (l *Log) Done() <-chan struct{} { return l.done }

// Err returns why the log has stopped, or nil.
func (l *Log) Err() error {
	if l.closed.Load() {
		return errClosing()
	}
	return context.Cause(l.ctx)
}
