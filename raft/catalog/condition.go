package catalog

import (
	"cmp"
	"context"
	"sync"

	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
)

// Condition follows the version of one definition through a request. It travels in the context, so that it reaches the
// command that stores the definition, whichever package builds that.
type Condition struct {
	Address  Address
	ETag     string // of what the request has read, and then of what it has written
	Enforced bool   // a write fails with the code "definition-changed" if anything else is stored
}

type conditionKey struct{}

// WithCondition returns a context whose proposals keep c up to date. Those for its address must not be concurrent.
func WithCondition(ctx context.Context, c *Condition) context.Context {
	return context.WithValue(ctx, conditionKey{}, c)
}

// ErrDefinitionChanged reports that a change was meant for another version of something.
func ErrDefinitionChanged(what string) error {
	return errs.New(errs.Conflict, errcode.DefinitionChanged, "%s was changed or deleted meanwhile", what).
		WithHint("read it again")
}

// ConditionGate applies the Conditions of a node's proposals. The zero value is ready for concurrent use.
type ConditionGate struct {
	// Below LevelKinds no command can expect a document, so the conditional writes of a node take turns instead.
	turn sync.Mutex
}

// Propose calls propose, with the context's Condition as a part of the command if that writes its address.
func (g *ConditionGate) Propose(
	ctx context.Context, c Command, snapshot func() *Snapshot, propose func(context.Context, Command) (Result, error),
) (Result, error) {
	cond, ok := ctx.Value(conditionKey{}).(*Condition)
	if !ok || !cond.Address.isWrittenBy(c) {
		return propose(ctx, c)
	}
	if cond.Enforced && cond.Address.Table != 0 && !snapshot().Has(CapConditionalDocuments) {
		g.turn.Lock()
		defer g.turn.Unlock()
	}

	before := snapshot()
	if err := cond.check(before); err != nil {
		return Result{}, err
	}
	if cond.Enforced {
		cond.Address.expectIn(c, before)
	}

	res, err := propose(ctx, c)
	if errs.Is(err, errs.Conflict) {
		return res, cmp.Or(cond.check(snapshot()), err)
	} else if err != nil {
		return res, err
	}
	cond.advance(before, c, res)
	return res, nil
}

func (c *Condition) check(snap *Snapshot) error {
	if tag, _ := snap.ETag(c.Address); c.Enforced && tag != c.ETag {
		return ErrDefinitionChanged("the definition")
	}
	return nil
}

// advance computes the ETag from the command, since the next snapshot may already hold somebody else's change.
func (c *Condition) advance(before *Snapshot, cmd Command, res Result) {
	bodies := bodiesOfTable(res.Table)
	if c.Address.Kind != "" {
		bodies = before.bodiesAt(c.Address)
	}
	for _, d := range Writes(cmd) {
		if c.Address.holds(d) {
			bodies[d.Name] = d.Body
		}
	}
	c.ETag = c.Address.etag(bodies)
}

// expectIn makes a command fail unless the address still holds what it does in snap. One that defines a table expects
// its version anyway.
func (a Address) expectIn(c Command, snap *Snapshot) {
	if write, ok := RecordsWritten(c); ok && a.List {
		write.Versions = append(write.Versions, KindVersion{a.Kind, snap.Records(a.Kind).Version()})
	} else if ok {
		write.Expect = append(write.Expect, Record{a.Kind, a.Name, snap.bodiesAt(a)[a.Name]})
	}

	switch c := c.(type) {
	case *PutDocument:
		if snap.Has(CapConditionalDocuments) {
			c.Expect = new(snap.bodiesAt(a)[a.Name])
		}
	case *DropTable:
		if e, ok := snap.state.tables.byName(a.Name, snap.index); ok && c.Expect == 0 {
			c.Expect = e.def.Version
		}
	}
}
