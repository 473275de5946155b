package definitions

import (
	"cmp"
	"context"
	"slices"
	"strings"
)

// A definition is a pointer to a struct whose JSON members are those of its YAML document.
type definition interface {
	kind() string
	// label tells it from the others of its kind.
	label() string
	// file is its path in an export, without the extension.
	file() (folder, name string)
	// put creates it, or changes old into it. old is nil if the cluster lacks it.
	put(ctx context.Context, c *cluster, old definition) error
	drop(ctx context.Context, c *cluster) error
}

// A checker depends on data or settings that a rehearsal lacks, so it asks the real cluster before anything changes.
type checker interface {
	check(ctx context.Context, c *cluster, old definition) error
}

// A stage holds back definitions in a rehearsal until all of the earlier stages that can be applied have been.
type stage int

const (
	structure stage = iota // including all that restricts access
	rights                 // grants, which may narrow what a revocation has taken away
	work                   // what acts by itself, or could slow down the rest of the run
)

type kind struct {
	name     string
	stage    stage
	required string            // members that a document must have
	blank    func() definition // with its defaults; nil if it is a part of another kind's document
	hasData  bool

	showsData   bool // or loads it, so it is pruned while the old rules still hold
	afterRights bool // it is saved under the new rights
}

func blank[T any, P interface {
	*T
	definition
}]() definition {
	return P(new(T))
}

// kinds lists every kind in the order in which they usually depend on each other.
func kinds() []kind {
	return []kind{
		{name: "database", required: "name", blank: blank[database], hasData: true},
		{name: "attached_table", required: "name location columns", blank: blank[attachedTable], showsData: true},
		{name: "cluster", required: "replicas", blank: blank[clusterSettings]},
		{name: "source", required: "name max_storage_bytes", blank: blank[source]},
		{name: "platform", required: "time_zone", blank: blank[platformSettings]},
		{name: "sign_in", required: "strict", blank: blank[signInRules], stage: work},
		{name: "hospital", required: "source", blank: blank[hospital]},
		{name: "role", required: "name", blank: blank[role]},
		{name: "user", required: "name", blank: blank[user]},
		{name: "table", required: "name columns", blank: blank[table], hasData: true, showsData: true},
		{name: "column", hasData: true, showsData: true},
		{name: "units", required: "table units", blank: blank[units]},
		{name: "dictionary", required: "table", blank: blank[dictionaryEntry]},
		{name: "measure", required: "table", blank: blank[declaration]},
		{name: "standard", required: "table mapping view", blank: blank[standard], showsData: true},
		{name: "lifecycle", required: "table", blank: blank[tiers]},
		{name: "publication", required: "table published", blank: blank[publication]},
		{name: "checks", required: "table", blank: defaultChecks},
		{name: "expectations", required: "table periods", blank: blank[expectations]},
		{name: "mapping", required: "table source", blank: blank[mapping], afterRights: true},
		{name: "policy", required: "name table to using", blank: blank[policy]},
		{name: "mask", required: "table column method to", blank: blank[mask]},
		{name: "revocation"},
		{name: "function", required: "name expression", blank: blank[function], afterRights: true},
		{name: "view", required: "name sql", blank: blank[view], showsData: true, afterRights: true},
		{
			name: "materialized_view", required: "name sql", blank: blank[materializedView],
			showsData: true, afterRights: true,
		},
		{
			name: "release", required: "name rule sql", blank: blank[release], hasData: true,
			showsData: true, afterRights: true,
		},
		{name: "endpoint", required: "name sql", blank: blank[endpoint], showsData: true, afterRights: true},
		{name: "dashboard", required: "name", blank: blank[dashboard], afterRights: true},
		{name: "cohort", required: "name criteria", blank: blank[savedCohort], afterRights: true},
		{name: "study_rules", required: "require_consent", blank: blank[studyRules]},
		{name: "study", required: "name purpose tables members end", blank: blank[application], hasData: true},
		{name: "grant", stage: rights},
		{name: "schedule", stage: work, required: "name", blank: blank[schedule], showsData: true},
		{
			name: "inbox", stage: work, required: "name location pattern table", blank: blank[watchedInbox],
			showsData: true,
		},
		{name: "network", stage: work, required: "name limits", blank: blank[network]},
	}
}

func kindIndex(name string) int {
	return slices.IndexFunc(kinds(), func(k kind) bool { return k.name == name })
}

// An object is a definition in a cluster or in a file.
type object struct {
	definition
	origin origin // zero in a cluster

	// implied marks what a cluster has without anybody declaring it. It is neither exported nor pruned.
	implied bool
}

func (o *object) traits() kind { return kinds()[kindIndex(o.kind())] }

func (o *object) String() string {
	return strings.TrimSpace(strings.ReplaceAll(o.kind(), "_", " ") + " " + o.label())
}

// key is equal for the same definition in a file and in a cluster. Only hospitals and inboxes have a case.
func (o *object) key() string {
	switch d := o.definition.(type) {
	case *source, *hospital, *watchedInbox:
		return o.String()
	case *mapping:
		return strings.ToLower(o.String()) + "/" + d.Source
	}
	return strings.ToLower(o.String())
}

// A set holds objects by key.
type set map[string]*object

func (s set) add(d definition) *object {
	o := &object{definition: d}
	s[o.key()] = o
	return o
}

// counterpart returns the set's definition with the key of o, or nil.
func (s set) counterpart(o *object) definition {
	if other, ok := s[o.key()]; ok {
		return other.definition
	}
	return nil
}

// sorted lists the objects by kind and key.
func (s set) sorted() (list []*object) {
	rank := map[string]int{}
	for i, k := range kinds() {
		rank[k.name] = i
	}
	for _, o := range s {
		list = append(list, o)
	}
	slices.SortFunc(list, func(a, b *object) int {
		return cmp.Or(rank[a.kind()]-rank[b.kind()], strings.Compare(a.key(), b.key()))
	})
	return list
}
