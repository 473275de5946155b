package definitions

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
)

// A rehearsal tries a plan on a scratch node.
type rehearsal struct {
	scratch        *cluster
	live, declared set
}

// run fills in the plan's changes, and orders its extras.
func (r rehearsal) run(ctx context.Context, p *Plan, differing []*object) error {
	before, err := r.copyCluster(ctx)
	if err != nil {
		return err
	}

	order, err := inWorkingOrder(ctx, differing, func(o *object) error {
		return o.put(ctx, r.scratch, before.counterpart(o))
	})
	if err != nil {
		return err
	}
	after, err := r.scratch.read(ctx)
	if err != nil {
		return fmt.Errorf("read the scratch node: %w", err)
	}
	if err := r.checkNames(order, before, after); err != nil {
		return err
	}

	for _, o := range order {
		// What is stored in neither, such as a right that a built-in role has anyway, has no effect.
		c := change{o, r.live.counterpart(o), after.counterpart(o)}
		if c.stored == nil && c.old != nil {
			c.stored = o.definition
		}
		if c.stored != nil && !same(c.old, c.stored) {
			p.changes = append(p.changes, c)
		}
	}
	if err := r.checkKept(before, after); err != nil || !p.prune {
		return err
	}
	return r.prune(ctx, p, after)
}

// copyCluster gives the scratch node the cluster's definitions, and returns those that it has then. Some may be
// broken, such as a view of a dropped table. That matters only if a file needs them, which then fails.
func (r rehearsal) copyCluster(ctx context.Context) (set, error) {
	empty, err := r.scratch.read(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the scratch node: %w", err)
	}
	missing := slices.DeleteFunc(r.live.sorted(), func(o *object) bool {
		// A limit on the loopback network would slow down the rehearsal itself.
		return o.kind() == "network" || same(o.definition, empty.counterpart(o))
	})
	_, _ = inWorkingOrder(ctx, missing, func(o *object) error { return o.put(ctx, r.scratch, empty.counterpart(o)) })
	return r.scratch.read(ctx)
}

// checkNames refuses a definition that the node has stored under another name, which would never match its file.
func (r rehearsal) checkNames(applied []*object, before, after set) error {
	for _, stored := range after.sorted() {
		if key := stored.key(); before[key] != nil || r.declared[key] != nil {
			continue
		}
		for _, o := range applied {
			if o.kind() == stored.kind() && after[o.key()] == nil {
				return o.explain(fmt.Errorf("write it as the cluster names it: %s", stored))
			}
		}
	}
	return nil
}

// checkKept refuses files in which one change undoes another definition, as a revocation does to a grant.
func (r rehearsal) checkKept(before, after set) error {
	for _, o := range r.declared.sorted() {
		// A setting that the file itself empties, such as a lifecycle without limits, is no longer stored.
		if same(o.definition, before.counterpart(o)) && after[o.key()] == nil {
			return o.explain(errors.New("the other changes would remove it"))
		}
	}
	return nil
}

func (r rehearsal) prune(ctx context.Context, p *Plan, before set) (err error) {
	p.extras, err = inWorkingOrder(ctx, p.extras, func(o *object) error {
		delete(r.scratch.outside, o.key())
		return dropIfPresent(ctx, r.scratch, o)
	})
	if err != nil {
		return fmt.Errorf("--prune cannot drop %w", err)
	}

	after, err := r.scratch.read(ctx)
	if err != nil {
		return fmt.Errorf("read the scratch node: %w", err)
	}
	for _, o := range r.declared.sorted() {
		if before[o.key()] != nil && after[o.key()] == nil {
			return o.explain(errors.New("--prune would remove it with something that the files lack"))
		}
	}
	return nil
}

func dropIfPresent(ctx context.Context, c *cluster, o *object) error {
	if err := o.drop(ctx, c); !hasStatus(err, http.StatusNotFound) {
		return err
	}
	return nil
}

// inWorkingOrder calls try for each object until all have succeeded or none does any more, and returns the order of
// success. After any success it goes back to the earliest stage that still has objects waiting.
func inWorkingOrder(ctx context.Context, waiting []*object, try func(*object) error) (order []*object, _ error) {
	failures := map[*object]error{}
	for len(waiting) > 0 {
		done := len(order)
		for _, s := range stagesOf(waiting) {
			for _, o := range waiting {
				if o.traits().stage != s {
					continue
				}
				if failures[o] = try(o); failures[o] == nil {
					order = append(order, o)
				}
			}
			if len(order) > done {
				break
			}
		}
		if len(order) == done {
			break
		}
		waiting = slices.DeleteFunc(slices.Clone(waiting), func(o *object) bool {
			err, tried := failures[o]
			return tried && err == nil
		})
	}

	if err := ctx.Err(); err != nil {
		return nil, err
	}
	var all []error
	for _, o := range waiting {
		all = append(all, o.explain(failures[o]))
	}
	return order, firstErrors(all)
}

// stagesOf lists the stages of some objects in the order in which they occur.
func stagesOf(objects []*object) (stages []stage) {
	for _, o := range objects {
		stages = append(stages, o.traits().stage)
	}
	return slices.Compact(stages)
}
