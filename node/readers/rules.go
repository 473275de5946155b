package readers

import (
	"context"
	"encoding/json"
	"strings"
	"time"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// change is a new version of a rule, such as "user ada". Without a text, the rule was removed.
type change struct {
	at           time.Time
	noun, object string
	text         string
}

// recordPrefixes has the nouns of the rules that make up a policy, with the prefixes of their records.
var recordPrefixes = map[string]string{"user": "user/", "role": "role/", "row policy": "rows/", "mask": "mask/"}

// nouns lists those of the rules that decide who reads.
var nouns = []string{"user", "role", "row policy", "mask", "table", "view", "endpoint"}

// changesSQL has the last version of each rule before :since, and then all before :until.
const changesSQL = `SELECT logged_at, rule_name, rule_after FROM assay.audit
WHERE rule_name IS NOT NULL AND logged_at < CAST(:until AS DATETIME(6))
QUALIFY logged_at >= CAST(:since AS DATETIME(6)) OR ROW_NUMBER() OVER (
  PARTITION BY rule_name, logged_at >= CAST(:since AS DATETIME(6))
  ORDER BY policy_version DESC, logged_at DESC, seq DESC) = 1
ORDER BY policy_version, logged_at, seq`

func (s Survey) readChanges(ctx context.Context, from, to time.Time) (changes []change, _ error) {
	params := map[string]any{"since": from.UTC(), "until": to.UTC()}
	rows, _, err := s.Run.Rows(ctx, &planner.Request{SQL: changesSQL, Params: params, ReadOnly: true})
	for _, row := range rows {
		for _, noun := range nouns {
			if object, ok := strings.CutPrefix(row[1].S, noun+" "); ok {
				changes = append(changes, change{time.UnixMicro(row[0].I), noun, object, row[2].S})
			}
		}
	}
	return changes, err
}

// rules is what decided who reads at one time.
type rules struct {
	snap    *catalog.Snapshot // today's, with the access records of that time
	pending []catalog.Record  // those that it still lacks
	policy  *access.Policy

	tables    map[string]*schema.Table // and views
	endpoints map[string]saved.Definition[json.RawMessage]
}

// newRules returns the state in which there is no user and no table.
func newRules(today *catalog.Snapshot) *rules {
	r := &rules{
		snap: today, policy: new(access.Policy),
		tables: map[string]*schema.Table{}, endpoints: map[string]saved.Definition[json.RawMessage]{},
	}
	for _, prefix := range recordPrefixes {
		for name := range today.Records(catalog.AccessKind).Prefix(prefix) {
			r.pending = append(r.pending, catalog.Record{Kind: catalog.AccessKind, Name: name})
		}
	}
	return r
}

func (r *rules) apply(c change) error {
	var err error
	switch prefix, isAccess := recordPrefixes[c.noun]; {
	case isAccess:
		var body string
		body, err = recordOf(c.text)
		r.pending = append(r.pending, catalog.Record{Kind: catalog.AccessKind, Name: prefix + c.object, Body: body})
	case c.text == "" && c.noun == "endpoint":
		delete(r.endpoints, c.object)
	case c.text == "":
		delete(r.tables, c.object)
	case c.noun == "endpoint":
		var d saved.Definition[json.RawMessage]
		err = json.Unmarshal([]byte(c.text), &d)
		r.endpoints[c.object] = d
	default:
		r.tables[c.object], err = r.tableOf(c)
	}
	if err != nil {
		return errs.New(errs.Corrupt, "corrupt-policy", "the audit log does not have all of the %s %.70q of that time",
			c.noun, c.object).WithHint("check the log with assay audit verify")
	}
	return nil
}

// recordOf undoes what the log does to a record: it says only whether a user has a password.
func recordOf(text string) (string, error) {
	if text == "" {
		return "", nil
	}
	var fields map[string]json.RawMessage
	if err := json.Unmarshal([]byte(text), &fields); err != nil {
		return "", err
	}
	delete(fields, "has_password")
	delete(fields, "second_factor")
	body, err := json.Marshal(fields)
	return string(body), err
}

// tableOf returns a table with the name and protection of a rule. The log has no columns, so they are the latest.
func (r *rules) tableOf(c change) (*schema.Table, error) {
	var logged struct {
		ID   uint32       `json:"id"`
		View *schema.View `json:"view"`
		schema.Traits
	}
	if err := json.Unmarshal([]byte(c.text), &logged); err != nil {
		return nil, err
	}

	t := &schema.Table{ID: logged.ID}
	if latest, ok := r.snap.LastDefinition(logged.ID); ok {
		*t = *latest
		logged.Provenance = latest.Provenance
	}
	t.Name, t.View, t.Traits = c.object, logged.View, logged.Traits
	return t, nil
}

// policyAt returns the policy with all changes so far.
func (r *rules) policyAt(at time.Time) (*access.Policy, error) {
	if len(r.pending) > 0 {
		snap, _, err := r.snap.Preview(&catalog.WriteRecords{Put: r.pending})
		if err != nil {
			return nil, err
		}
		r.snap, r.pending = snap, nil
	}
	var err error
	r.policy, err = r.policy.At(r.snap, at)
	return r.policy, err
}
