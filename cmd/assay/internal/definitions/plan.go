package definitions

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/exposure"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/plural"
)

// Options says how to make a plan.
type Options struct {
	Prune    bool // drop what the files lack
	DropData bool // even if that is a table, a column or a database

	Webhooks []string // the whole URLs of those that the files conceal and the cluster lacks

	// Scratch starts an empty node for the rehearsal. It needs a mirror outside its data directory, and one empty
	// directory in inbox-roots.
	Scratch func(ctx context.Context) (_ Server, stop func(), _ error)
}

// A change creates or alters an object.
type change struct {
	*object            // as the file declares it
	old     definition // nil if the cluster lacks it
	stored  definition // as the scratch node returned it
}

// Plan is the difference between files and a cluster.
type Plan struct {
	cluster *cluster
	changes []change  // in the order in which they work
	extras  []*object // only in the cluster
	fences  []*object // that an interrupted run has left
	prune   bool

	live  set // as the cluster was read
	steps []step

	exposed [2][]exposure.Row // on the scratch node, before and after
}

// NewPlan compares the files below dir with a cluster, which it does not change. Its errors name files and lines.
func NewPlan(ctx context.Context, server Server, dir string, options Options) (*Plan, error) {
	declared, err := load(dir)
	if err != nil {
		return nil, err
	}
	p := &Plan{cluster: &cluster{Server: server}, prune: options.Prune}
	live, err := p.cluster.read(ctx)
	if err != nil {
		return nil, err
	}
	if err := revealWebhooks(declared, live, options.Webhooks); err != nil {
		return nil, err
	}
	keepEmails(declared, live)
	keepZones(declared, live)

	p.live, p.fences = live, takeFences(live, declared)
	differing := slices.DeleteFunc(declared.sorted(), func(o *object) bool {
		return same(o.definition, live.counterpart(o))
	})
	p.extras = extras(live, declared, p.cluster.me.Name)
	for _, o := range p.extras {
		if options.Prune && !options.DropData && o.traits().hasData {
			return nil, fmt.Errorf("--prune would drop %s with its data; declare it, or add --drop-data", o)
		}
	}

	rehearse := func(find func(rehearsal) error) error {
		scratch, stop, err := options.Scratch(ctx)
		if err != nil {
			return fmt.Errorf("start a temporary node to try the files: %w", err)
		}
		defer stop()
		return find(rehearsal{&cluster{Server: scratch, outside: set{}}, live, declared})
	}
	if len(differing) > 0 {
		if err := rehearse(func(r rehearsal) error { return r.findChanges(ctx, p, differing) }); err != nil {
			return nil, err
		}
	}

	if len(p.changes) > 1 || len(p.drops()) > 0 {
		if err := rehearse(func(r rehearsal) error { return r.findSteps(ctx, p) }); err != nil {
			return nil, err
		}
	} else if len(p.changes) == 1 {
		p.steps = []step{{{object: p.changes[0].object}}}
	}
	return p, p.check(ctx)
}

func (p *Plan) drops() []*object {
	if p.prune {
		return slices.Concat(p.extras, p.fences)
	}
	return p.fences
}

func same(a, b definition) bool { return a != nil && b != nil && render(a) == render(b) }

// extras lists what only the cluster has, dependents first. It spares the caller's own account.
func extras(live, declared set, caller string) (list []*object) {
	for _, o := range live.sorted() {
		switch d := o.definition.(type) {
		case *clusterSettings:
			continue
		case *signInRules: // files from before strict sign-in must not turn it off
			continue
		case *declaration:
			if d.Columns == (measure.Columns{TimeZone: measure.PlatformZone}) { // a table's first load declares that
				continue
			}
		case *user:
			if strings.EqualFold(d.Name, caller) {
				continue
			}
		case *grant:
			if strings.EqualFold(d.Grantee, caller) && d.Role == "administrator" {
				continue
			}
		case *table:
			wanted, ok := declared.counterpart(o).(*table)
			for _, c := range d.Columns {
				if ok && wanted.Columns.index(c.Name) < 0 {
					list = append(list, &object{definition: &column{d.Name, c}})
				}
			}
		}
		if !o.implied && declared[o.key()] == nil {
			list = append(list, o)
		}
	}
	slices.Reverse(list)
	return list
}

func (p *Plan) check(ctx context.Context) error {
	var refusals []error
	for _, c := range p.changes {
		if k, ok := c.stored.(checker); ok {
			if err := k.check(ctx, p.cluster, c.old); err != nil {
				refusals = append(refusals, c.explain(err))
			}
		}
	}
	return firstErrors(refusals)
}

// firstErrors joins a few errors. One mistake often causes many.
func firstErrors(all []error) error {
	const shown = 5
	if len(all) > shown {
		return errors.Join(append(all[:shown:shown], fmt.Errorf("and %d more", len(all)-shown))...)
	}
	return errors.Join(all...)
}

// Differences counts the definitions in which the cluster and the files differ.
func (p *Plan) Differences() int { return len(p.changes) + len(p.extras) + len(p.fences) }

// Print shows the difference: + is created, ~ is changed, - is dropped, and ? is only in the cluster and stays.
// ! is what that adds to assay.exposure.
func (p *Plan) Print(w io.Writer) {
	for _, c := range p.changes {
		if c.old == nil {
			fmt.Fprintln(w, "+", c.object)
			continue
		}
		fmt.Fprintln(w, "~", c.object)
		printLines(w, render(withoutSecrets(c.old)), render(withoutSecrets(c.stored)))
	}

	for _, o := range p.fences {
		fmt.Fprintln(w, "-", o)
	}
	for _, o := range p.extras {
		if p.prune {
			fmt.Fprintln(w, "-", o)
		} else {
			fmt.Fprintln(w, "?", o, "is only in the cluster, and stays")
		}
	}
	p.printExposure(w)
}

// printLines prints the lines in which two documents differ.
func printLines(w io.Writer, before, after string) {
	old, next := slices.Collect(strings.Lines(before)), slices.Collect(strings.Lines(after))
	for len(old)+len(next) > 0 {
		switch {
		case len(old) > 0 && len(next) > 0 && old[0] == next[0]:
			old, next = old[1:], next[1:]
		case len(old) > 0 && !slices.Contains(next, old[0]):
			fmt.Fprint(w, "    - ", old[0])
			old = old[1:]
		default:
			fmt.Fprint(w, "    + ", next[0])
			next = next[1:]
		}
	}
}

// Apply makes the changes, and returns how many it made. It may stop after any step without leaving data open.
func (p *Plan) Apply(ctx context.Context) (done int, _ error) {
	closed := map[string]string{} // by key
	for _, s := range p.steps {
		if err := s.run(ctx, p.cluster, p.live); err != nil {
			return done, fmt.Errorf("%w\n%sstopped after %s; mend the cause and apply again", err,
				strings.Join(slices.Sorted(maps.Values(closed)), ""), plural.Count(done, "change"))
		}
		for _, a := range s {
			if closed[a.key()] = a.closes(); !a.auxiliary {
				done++
			}
		}
	}
	return done, nil
}
