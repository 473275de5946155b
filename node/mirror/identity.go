package mirror

import (
	"context"
	"fmt"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/schema"
)

// Proposer changes the catalog: *consensus.Log.
type Proposer interface {
	Snapshot() *catalog.Snapshot
	Propose(ctx context.Context, c catalog.Command) (catalog.Result, error)
	// Barrier waits until all previously committed commands are applied locally.
	Barrier(ctx context.Context) error
}

// Identify returns the catalog's identity, which all its nodes use as Config.Owner. A catalog without one adopts
// legacyID, the identity that its only node stored in a file, or a new ID if that is empty.
func Identify(ctx context.Context, c Proposer, legacyID string) (string, error) {
	id, _ := c.Snapshot().Identity()
	if id.IsZero() { // a node that just joined may not have received it yet
		if err := c.Barrier(ctx); err != nil {
			return "", fmt.Errorf("look up the catalog's identity: %w", err)
		}
		id, _ = c.Snapshot().Identity()
	}
	if !id.IsZero() {
		return id.String(), nil
	}

	id = schema.NewID()
	if legacyID != "" {
		var err error
		if id, err = schema.ParseID(legacyID); err != nil {
			return "", fmt.Errorf("read the catalog's identity: %w", err)
		}
	}

	_, err := c.Propose(ctx, &catalog.SetIdentity{Catalog: id})
	if errs.Is(err, errs.Conflict) { // another node won the race
		if err = c.Barrier(ctx); err == nil {
			id, _ = c.Snapshot().Identity()
		}
	}
	if err != nil {
		return "", fmt.Errorf("name the catalog: %w", err)
	}
	return id.String(), nil
}

// Agree checks that this node uses the same mirror as the rest of its cluster. Call it after Identify and before New.
// objects is the configured store and location its display name; they are nil and "" for no mirror. Stores are compared
// by owner rather than by name, because one path can mean different directories on different machines.
//
// A joining node must match the cluster. A restarting member may add a mirror to a cluster that has none, or record the
// new location of a moved one. A sole member may choose freely.
func Agree(ctx context.Context, c Proposer, objects object.Store, location string, joining bool) error {
	if joining { // the local catalog may still be catching up
		if err := c.Barrier(ctx); err != nil {
			return fmt.Errorf("look up the cluster's mirror: %w", err)
		}
	}

	view := c.Snapshot()
	id, known := view.Identity()
	free := !joining && len(view.Members()) <= 1
	if objects == nil {
		if known != "" && !free {
			return errDiffers("this node is configured without a mirror, but its cluster has one: %s", known).
				WithHint("start it with --mirror '%s'", known)
		}
		return recordLocation(ctx, c, id, "")
	}

	owner, err := Owner(ctx, objects)
	if err != nil && !errs.Is(err, errs.NotFound) {
		return fmt.Errorf("read the owner of mirror %s: %w", location, err)
	}

	switch {
	case known == "" && joining:
		return errDiffers("this node is set to mirror to %s, but its cluster has no mirror", location).
			WithHint("start it with --mirror none; to add a mirror, restart the existing members with one")
	case owner == id.String() && joining:
		return nil
	case owner == id.String():
		return recordLocation(ctx, c, id, location)
	case owner == "" && location == known && !joining && !free:
		return nil // it may be unmounted, and the local periods must still answer
	case known != "" && !free:
		return errDiffers("%s is not the mirror of this cluster, which is %s", location, known).
			WithHint(
				"start this node with a --mirror that names the same location; a directory must be shared by all nodes")
	case owner != "":
		return errForeign(objects, owner)
	}

	if err := claim(ctx, objects, id.String(), nil); err != nil {
		return fmt.Errorf("claim the mirror %s: %w", location, err)
	}
	return recordLocation(ctx, c, id, location)
}

func errDiffers(format string, args ...any) *errs.Error {
	return errs.New(errs.Conflict, "mirror-differs", format, args...)
}

// recordLocation stores the mirror's location in the catalog.
func recordLocation(ctx context.Context, c Proposer, id schema.ID, location string) error {
	if _, known := c.Snapshot().Identity(); known == location {
		return nil
	}
	if _, err := c.Propose(ctx, &catalog.SetIdentity{Catalog: id, Mirror: location}); err != nil {
		return fmt.Errorf("record the cluster's mirror: %w", err)
	}
	return nil
}
