package tiering

import (
	"context"
	"fmt"
	"time"

	"github.com/assaydb/assay/raft/catalog"
)

// expiryInterval is how often the leader looks for files whose question nobody has answered.
const expiryInterval = 10 * time.Minute

// expireQuestions rejects the files that have waited for catalog.QuestionLifetime, so that their lines are deleted.
func (r *retirer) expireQuestions(ctx context.Context, view *catalog.Snapshot, now time.Time) error {
	if now.Sub(r.expiredAt) < expiryInterval || r.cfg.ClockInDoubt != nil && r.cfg.ClockInDoubt() {
		return nil
	}
	for _, cmd := range view.ExpireQuestions(now) {
		if _, err := r.cfg.Catalog.Propose(ctx, cmd); err != nil {
			return fmt.Errorf("reject delivery %s, whose question has expired: %w", cmd.Delivery, err)
		}
	}
	r.expiredAt = now
	return nil
}
