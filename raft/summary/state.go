package summary

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Definition is what CREATE MATERIALIZED VIEW fixes.
type Definition struct {
	Query     string   `json:"query"`
	Columns   []string `json:"columns,omitempty"`  // nil for the query's own names
	Database  string   `json:"database,omitempty"` // of unqualified names
	Zone      string   `json:"zone,omitempty"`
	Automatic bool     `json:"automatic,omitempty"` // false for a snapshot, which keeps its rows until REFRESH
}

// Grain is the unit in which a materialized view is recomputed.
type Grain string

// The grains.
const (
	Whole    Grain = "whole"
	ByPeriod Grain = "period"
	BySlot   Grain = "slot"
)

// partOf returns the part that depends on a slot of the base table.
func (g Grain) partOf(s catalog.Slot) catalog.Slot {
	if g == ByPeriod {
		s.Source = ""
	}
	return s
}

// State describes the latest refresh.
type State struct {
	Definition
	Grain     Grain   `json:"grain"`
	Base      uint32  `json:"base,omitempty"` // the table whose slots make the parts, unless Grain is Whole
	Inputs    []Input `json:"inputs"`
	Rules     string  `json:"rules"`               // see RulesDigest
	Protected bool    `json:"protected,omitempty"` // it was made from protected data

	Functions []Function `json:"functions,omitempty"`

	// Lossy marks a refresh by a release that rounded quotients and dropped limits.
	Lossy bool `json:"-"`
}

// exactMark ends a state that is not Lossy. Earlier releases refuse unknown members, but skip white space. So they can
// still refresh the view, and drop the mark when they do.
const exactMark = "\n"

// Function is the version of a stored function that the query called.
type Function struct {
	Name    string `json:"name"`
	Version string `json:"version"` // its ETag
}

func (f Function) isCurrent(snap *catalog.Snapshot) bool {
	today, _ := saved.FunctionIn(snap, f.Name)
	return today != nil && today.ETag() == f.Version
}

// Input is a table, a view or a row policy's list that the query read.
type Input struct {
	ID      uint32 `json:"id"`
	Name    string `json:"name,omitempty"`
	Columns int    `json:"columns"`
	Shape   string `json:"shape"` // a digest of those columns, and of a view's query
	List    bool   `json:"list,omitempty"`
}

// NewInput describes a table or view as it is now.
func NewInput(t *schema.Table, list bool) Input {
	shape := digest(t.Columns, t.View, t.Definer)
	return Input{ID: t.ID, Name: t.Name, Columns: len(t.Columns), Shape: shape, List: list}
}

// matches ignores columns that were added since, because older rows have no values in them.
func (in Input) matches(t *schema.Table) bool {
	renamed := in.Name != "" && in.Name != t.Name // the query may now mean another table
	return !renamed && len(t.Columns) >= in.Columns && in.Shape == digest(t.Columns[:in.Columns], t.View, t.Definer)
}

// find returns the input's definition, unless it was dropped.
func (in Input) find(snap *catalog.Snapshot) (*schema.Table, bool) {
	if last, ok := snap.LastDefinition(in.ID); ok && last.IsView() {
		v, ok := snap.View(last.Name)
		return v, ok && v.ID == in.ID
	}
	return snap.TableByID(in.ID)
}

// Load returns the state of a materialized view.
func Load(snap *catalog.Snapshot, t *schema.Table) (s State, _ error) {
	doc, _ := snap.Document(catalog.SummaryKind, t.ID, "")
	if err := access.DecodeRecord(doc.Body, &s); err != nil {
		return s, errs.New(errs.Corrupt, "corrupt-definition", "the definition of %q cannot be read: %w", t.Name, err)
	}
	s.Lossy = !strings.HasSuffix(doc.Body, exactMark)
	return s, nil
}

// Body is the inverse of Load.
func (s State) Body() string {
	if s.Lossy {
		return string(marshal(s))
	}
	return string(marshal(s)) + exactMark
}

// RulesDigest covers the access rules that shape a materialized view: what its owner, and the owners of the views that
// it reads, see of each input, and which inputs are protected. Rules for other people leave it as it is.
func RulesDigest(snap *catalog.Snapshot, policy *access.Policy, view *schema.Table, inputs []Input) string {
	readers := []*access.Rights{policy.For(saved.OwnerOf(policy, view).Principal())}
	var tables []*schema.Table
	for _, in := range inputs {
		t, ok := in.find(snap)
		if !ok {
			continue
		}
		tables = append(tables, t)
		if t.IsView() {
			readers = append(readers, policy.For(saved.OwnerOf(policy, t).Principal()))
		}
	}

	rules := []any{policy.HasUsers()}
	for _, t := range tables {
		rules = append(rules, policy.Protects(t))
		for _, r := range readers {
			seen := r.Table(t)
			rules = append(rules, seen.Whole())
			if !seen.Whole() {
				rules = append(rules, seen.Parts)
			}
		}
	}
	return digest(rules...)
}

// DependsOn reports whether a table is among the inputs, or among those of the materialized views among them.
func DependsOn(snap *catalog.Snapshot, inputs []Input, table uint32) bool {
	for _, t := range upstream(snap, inputs) {
		if t.ID == table {
			return true
		}
	}
	return false
}

// AllInputs returns the inputs of a materialized view, and those of the materialized views among them.
func AllInputs(snap *catalog.Snapshot, view *schema.Table) (all []Input) {
	for _, t := range upstream(snap, []Input{{ID: view.ID}}) {
		state, _ := Load(snap, t) // WithPrivacy closes one that cannot be read
		all = append(all, state.Inputs...)
	}
	return all
}

// upstream lists the materialized views from which the inputs have their rows, each once.
func upstream(snap *catalog.Snapshot, inputs []Input) (views []*schema.Table) {
	seen := map[uint32]bool{}
	for queue := append([]Input(nil), inputs...); len(queue) > 0; queue = queue[1:] {
		t, ok := snap.TableByID(queue[0].ID)
		if !ok || !t.Summary || seen[t.ID] {
			continue
		}
		seen[t.ID] = true
		views = append(views, t)
		if s, err := Load(snap, t); err == nil {
			queue = append(queue, s.Inputs...)
		}
	}
	return views
}

func digest(values ...any) string {
	sum := sha256.Sum256(marshal(values))
	return hex.EncodeToString(sum[:16])
}

func marshal(v any) []byte {
	text, err := json.Marshal(v)
	if err != nil {
		panic("BUG: summary: " + err.Error())
	}
	return text
}
