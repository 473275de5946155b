package definitions

import (
	"context"
	"fmt"
	"net/http"

	"github.com/assaydb/assay/http/api"
)

// An action puts or drops one object.
type action struct {
	*object
	drops     bool
	auxiliary bool // it only keeps data closed on the way, and is no part of the difference
}

// A step is one action, or several on access that take effect at once.
type step []action

// run takes the definitions that the cluster had before the first step.
func (s step) run(ctx context.Context, c *cluster, before set) error {
	if len(s) == 1 {
		return s[0].run(ctx, c, before)
	}

	collecting := *c
	collecting.batch = &[]api.AccessChange{}
	for _, a := range s {
		if err := a.run(ctx, &collecting, before); err != nil {
			return err
		}
	}
	if err := c.changeAccess(ctx, *collecting.batch...); err != nil {
		return fmt.Errorf("change %d grants, users and rules at once: %w", len(s), err)
	}
	return nil
}

func (a action) run(ctx context.Context, c *cluster, before set) error {
	if a.drops {
		delete(c.outside, a.key())
		if err := a.drop(ctx, c); err != nil && !hasStatus(err, http.StatusNotFound) {
			return fmt.Errorf("cannot drop %w", a.explain(err))
		}
		return nil
	}

	old := before.counterpart(a.object)
	if a.auxiliary && a.kind() == "grant" && old == nil {
		return nil // a scratch node lacks the grants on a broken view
	}
	if err := a.put(ctx, c, old); err != nil {
		return a.explain(err)
	}
	return nil
}

// closes returns a line about what the action keeps closed until a later one, or "".
func (a action) closes() string {
	switch d := a.definition.(type) {
	case *grant:
		if a.auxiliary && a.drops {
			return a.String() + " is revoked for now; grant it again by hand if the files lack it\n"
		}
	case *fence:
		if !a.drops {
			return "the row policy " + fenceName + " refuses the readers of " + d.Table + " for now\n"
		}
	case *pause:
		if !a.drops {
			return a.String() + " is paused for now\n"
		}
	}
	return ""
}

// changeAccess makes changes at once, or adds them to the step that is being collected.
func (c *cluster) changeAccess(ctx context.Context, changes ...api.AccessChange) error {
	if c.batch != nil {
		*c.batch = append(*c.batch, changes...)
		return nil
	}
	return c.post(ctx, "/v1/access/changes", api.AccessChanges{Changes: append([]api.AccessChange{}, changes...)})
}

// changeRule is changeAccess for a statement with the quoted name of a table between two texts.
func (c *cluster) changeRule(ctx context.Context, before, table, after string) error {
	_, quoted, err := c.resolve(ctx, table)
	if err != nil {
		return err
	}
	return c.changeAccess(ctx, api.AccessChange{Rule: before + " " + quoted + " " + after})
}
