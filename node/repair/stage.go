package repair

import (
	"context"
	"iter"
	"slices"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"golang.org/x/sync/errgroup"
)

// stageParallel is how many files of a delivery are sent at once: small ones wait for other nodes' disks most of the time.
const stageParallel = 16

// Stage sends all files of a sealed delivery before its commit (see Send). Without other members that hold segments it does nothing.
func (r *Repair) Stage(ctx context.Context, sealed *storage.Sealed) error {
	if others, _ := r.Others(); others == 0 {
		return nil
	}
	return r.sendAll(ctx, sealed.Replicas())
}

func (r *Repair) sendAll(ctx context.Context, files iter.Seq[storage.Replica]) error {
	work, ctx := errgroup.WithContext(ctx)
	work.SetLimit(stageParallel)
	for c := range files {
		if ctx.Err() != nil {
			break
		}
		work.Go(func() error {
			body, err := r.cfg.Store.OpenReplica(c)
			if err != nil {
				return err
			}
			defer body.Close()
			return r.Send(ctx, c, body)
		})
	}
	return work.Wait()
}

// Secure returns once files that the catalog names already are on two nodes: it asks those that should have them, and sends what this node has and
// they lack.
func (r *Repair) Secure(ctx context.Context, files []storage.Replica) error {
	place := r.rules.Load().now()
	var missing []storage.Replica
	for some := range slices.Chunk(files, keepMost) {
		kept, err := r.keptElsewhere(ctx, place, some)
		for i, n := range kept {
			here := r.cfg.Store.HasReplica(some[i])
			switch {
			case n >= 2 || n == 1 && here:
			case here:
				missing = append(missing, some[i])
			case err != nil:
				return err
			default:
				return errs.New(errs.Unavailable, "copies-late", "%s is on %d of the nodes that should have it", &some[i], n)
			}
		}
	}
	return r.sendAll(ctx, slices.Values(missing))
}
