package repair

import (
	"context"
	"iter"
	"slices"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"golang.org/x/sync/errgroup"
)

// stageParallel limits concurrent uploads per delivery. Small files mostly wait for the peer's disk.
const stageParallel = 16

// Stage sends all files of a sealed delivery before its commit (see Send). Without other members that hold segments it
// does nothing.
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

// Secure ensures that committed files are on two nodes. It asks their holders and uploads the files that only this node
// has.
func (r *Repair) Secure(ctx context.Context, files []storage.Replica) error {
	place := r.rules.Load().current()
	var localOnly []storage.Replica
	for chunk := range slices.Chunk(files, confirmBatch) {
		confirmed, err := r.countConfirmed(ctx, place, chunk)
		for i, n := range confirmed {
			here := r.cfg.Store.HasReplica(chunk[i])
			switch {
			case n >= 2 || n == 1 && here:
			case here:
				localOnly = append(localOnly, chunk[i])
			case err != nil:
				return err
			default:
				return errs.New(errs.Unavailable, "copies-late", "%s is on %d of the nodes that should have it",
					&chunk[i], n)
			}
		}
	}
	return r.sendAll(ctx, slices.Values(localOnly))
}
