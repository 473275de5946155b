package readers

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/exposure"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Survey answers for one caller, whose rights must cover assay.audit.
type Survey struct {
	Snap *catalog.Snapshot
	Run  planner.Runner

	// These keep only the ways to one hospital's rows, or those that a study has opened.
	Source, Study string
}

// Reader is one way in which a user could read patients' rows.
type Reader struct {
	User    string `json:"user"`
	Through string `json:"through,omitempty"` // a role
	Study   string `json:"study,omitempty"`
	Object  string `json:"object"`
	Kind    string `json:"kind"` // table, view or endpoint

	// These are empty for a view or endpoint, which shows what its query does with its owner's rights.
	Identifier string `json:"identifier,omitempty"` // clear, shortened, pseudonym or none
	Sources    string `json:"sources,omitempty"`    // separated by commas; empty for all
	Policies   string `json:"policies,omitempty"`   // that hide some rows, likewise
	OptOuts    bool   `json:"opt_outs,omitempty"`   // they apply
}

func (r Reader) compare(o Reader) int {
	texts := func(r Reader) []string {
		return []string{strings.ToLower(r.User), r.Object, r.Through, r.Study, r.Identifier, r.Sources, r.Policies}
	}
	return slices.Compare(texts(r), texts(o))
}

// During lists the ways that were open at any moment from one time until just before another.
func (s Survey) During(ctx context.Context, from, to time.Time) ([]Reader, error) {
	changes, err := s.readChanges(ctx, from, to)
	if err != nil {
		return nil, err
	}
	if len(changes) == 0 {
		return nil, errs.New(errs.NotFound, "not-found", "the audit log has no rules of that time").
			WithHint("it begins with the first user; choose a later day")
	}

	// Time only ends rights, so each state of the rules is looked at when it begins. A change of one user, as when
	// hundreds are added in a day, concerns nobody else.
	state, found := newRules(s.Snap), map[Reader]bool{}
	look := func(at time.Time, user string) error {
		policy, err := state.policyAt(at)
		if err != nil {
			return err
		}
		for _, u := range policy.Users() {
			if user == "" || strings.EqualFold(u.Name, user) {
				s.addWays(state, policy.For(u.Principal()), found)
			}
		}
		return ctx.Err()
	}

	isEarlier := func(c change) bool { return c.at.Before(from) }
	isLater := func(c change) bool { return !isEarlier(c) }
	changes = append(slices.DeleteFunc(slices.Clone(changes), isLater), slices.DeleteFunc(changes, isEarlier)...)
	for i, c := range changes {
		if err := state.apply(c); err != nil {
			return nil, err
		}
		isLastEarlier := isEarlier(c) && (i+1 == len(changes) || isLater(changes[i+1]))
		switch {
		case isLastEarlier:
			err = look(from, "")
		case isEarlier(c):
		case c.noun == "user":
			err = look(c.at, c.object)
		default:
			err = look(c.at, "")
		}
		if err != nil {
			return nil, err
		}
	}
	return slices.SortedFunc(maps.Keys(found), Reader.compare), nil
}

func (s Survey) addWays(state *rules, rights *access.Rights, found map[Reader]bool) {
	if !rights.Active() {
		return
	}
	add := func(r Reader) {
		r.User = rights.Principal().Name
		if r.Through == r.User || r.Through == access.StudyPrefix+r.Study {
			r.Through = ""
		}
		if s.Study == "" || r.Study == s.Study {
			found[r] = true
		}
	}

	for _, t := range state.tables {
		if !t.IsAboutPeople() && !t.Definer || rights.Policy().IsCohortList(t) {
			continue
		}
		parts := slices.Clip(rights.Table(t).Parts)
		for _, study := range rights.Studies() {
			parts = append(parts, rights.InStudy(study).Table(t).Parts...)
		}
		for _, p := range parts {
			if !p.HasNoRows() && s.reachesSource(p) {
				add(describe(t, p))
			}
		}
	}
	for name, d := range state.endpoints {
		if saved.ObjectOfDefinition(rights.Policy(), d).RunsAsOwner && rights.HoldsDefinition(d.DefinitionRef) {
			add(Reader{Object: name, Kind: "endpoint", Study: d.Owner.Study.Name()})
		}
	}
}

// reachesSource is true unless the part surely hides the hospital. A policy that is written in SQL may show any.
func (s Survey) reachesSource(p access.Part) bool {
	hides := func(rule access.RowRule) bool {
		return slices.ContainsFunc(rule.Matches, func(m access.Match) bool {
			return m.Column.ID == schema.VirtualSourceID && slices.Contains(m.Values, s.Source) == m.Not
		})
	}
	shows := func(rule access.RowRule) bool { return !hides(rule) }
	isGranted := len(p.Sources) == 0 || slices.Contains(p.Sources, s.Source)
	passes := !slices.ContainsFunc(p.AllOf, hides) && (!p.Filtered || slices.ContainsFunc(p.AnyOf, shows))
	return s.Source == "" || isGranted && passes
}

func describe(t *schema.Table, p access.Part) Reader {
	r := Reader{Through: p.Through, Object: t.Name, Kind: "table", OptOuts: p.OptOuts}
	if study, ok := strings.CutPrefix(cmp.Or(p.Study, t.Database), access.StudyPrefix); ok {
		r.Study = study
	}
	if t.IsView() {
		r.Kind = "view"
		return r
	}

	var policies []string
	for _, rule := range slices.Concat(p.AnyOf, p.AllOf) {
		if rule.Policy.Name != p.Study {
			policies = append(policies, rule.Policy.Name)
		}
	}
	r.Sources, r.Policies = strings.Join(p.Sources, ","), strings.Join(policies, ",")
	r.Identifier = exposure.IdentifierIn(t, p)
	return r
}
