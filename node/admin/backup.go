package admin

import (
	"context"

	"github.com/assaydb/assay/storage/errs"
)

func errNoBackups() error {
	return errs.New(errs.Conflict, "no-backups", "this node keeps no backups of the catalog").
		WithHint("they are kept in the mirror: start it with --mirror")
}

// Backups lists the backups of the catalog, newest first.
func (a *Admin) Backups(ctx context.Context) ([]Backup, error) {
	if a.cfg.Backups == nil {
		return nil, errNoBackups()
	}
	return a.cfg.Backups.List(ctx)
}

// Backup backs up the catalog now.
func (a *Admin) Backup(ctx context.Context) (Backup, error) {
	if a.cfg.Backups == nil {
		return Backup{}, errNoBackups()
	}
	return a.cfg.Backups.Create(ctx)
}

// DiscardBackup removes a backup, or a state that a restore has set aside.
func (a *Admin) DiscardBackup(ctx context.Context, name string) error {
	if a.cfg.Backups == nil {
		return errNoBackups()
	}
	return a.cfg.Backups.Discard(ctx, name)
}
