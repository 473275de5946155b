package audit

import (
	"cmp"
	"context"
	"encoding/json"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storedjson"
)

// maxRuleBytes keeps an entry with two versions of a rule within a catalog record.
const maxRuleBytes = 96 << 10

// Rule is a change of something that decides who sees or may send what. The latest After of each Name up to some time
// gives the rules of that time.
type Rule struct {
	Name   string `json:"name"`             // such as "user ada" or "row policy labs/north"
	Before string `json:"before,omitempty"` // JSON without secrets; empty if it did not exist
	After  string `json:"after,omitempty"`

	key ruleKey // unless it was read from the log
}

// ruleKey is the two halves of a Rule's name.
type ruleKey struct{ noun, object string }

func (k ruleKey) String() string { return k.noun + " " + k.object }

// change returns the entry for a rule that somebody has changed.
func (k ruleKey) change(before, after string) Entry {
	return Entry{Action: k.noun + verbOf(before, after), Object: k.object, Rule: Rule{k.String(), before, after, k}}
}

func verbOf(before, after string) string {
	switch {
	case before == "":
		return " created"
	case after == "":
		return " removed"
	}
	return " changed"
}

// recordRule returns the key and the text of a record, and whether that is a rule.
func recordRule(policy *access.Policy, r catalog.Record) (_ ruleKey, text string, isRule bool) {
	k, _ := catalog.KindNamed(r.Kind)
	key := ruleKey{k.Noun(), r.Name}
	switch {
	case r.Kind == catalog.AccessKind:
		key.noun, key.object = access.DescribeRecord(r.Name)
		return key, ruleText(r.Body), key.noun != ""
	case k.Class == catalog.Definition && r.Body != "":
		var ref access.DefinitionRef
		if storedjson.Decode(r.Body, &ref, "a definition") != nil {
			ref = access.DefinitionRef{} // it is logged under the record's name
		}
		key.object = cmp.Or(ref.Name, r.Name)
		return key, definitionText(policy, ref, r.Body), true
	case k.Class == catalog.Definition, k.Class == catalog.Rule:
		return key, ruleText(r.Body), true
	}
	return key, "", false
}

// definitionText keeps the body only if it decides what others see. Any other may hold a patient's number or a secret
// URL, which the log could never forget.
func definitionText(policy *access.Policy, ref access.DefinitionRef, record string) string {
	if !ref.IsSharedByOwner() && len(policy.DefinitionGrantees(ref)) > 0 {
		return ruleText(record)
	}
	header := fieldsOf(record)
	delete(header, "body")
	return ruleText(marshal(header))
}

// ruleText returns what the log holds of a body.
func ruleText(body string) string {
	if !strings.HasPrefix(body, "{") { // nothing, or a number
		return body
	}
	fields := fieldsOf(body)
	if fields[passwordField] != nil {
		delete(fields, passwordField)
		fields["has_password"] = json.RawMessage("true")
	}

	text := readable(marshal(fields))
	for limit := maxRuleBytes / 2; len(marshal(text)) > maxRuleBytes; limit /= 2 { // as it is escaped in an entry
		text = clipText(text, limit)
	}
	return text
}

// readable undoes the escapes for HTML, which would obscure the operators of a condition.
func readable(text string) string {
	return strings.NewReplacer(`\\`, `\\`, `\u003c`, "<", `\u003e`, ">", `\u0026`, "&").Replace(text)
}

// builtinRoles returns the records that the built-in roles would have. They have none until they are changed.
func builtinRoles(policy *access.Policy) map[string]string {
	records := map[string]string{}
	for _, role := range policy.Roles() {
		if role.Builtin {
			records["role/"+role.Name] = marshal(role)
		}
	}
	return records
}

// rulesOf returns the text of every rule.
func (l *Log) rulesOf(snap *catalog.Snapshot) map[ruleKey]string {
	policy := l.policies.Policy(snap)
	rules := map[ruleKey]string{}
	add := func(kind string, records iter.Seq2[string, string]) {
		for name, body := range records {
			if key, text, ok := recordRule(policy, catalog.Record{Kind: kind, Name: name, Body: body}); ok {
				rules[key] = text
			}
		}
	}

	add(catalog.AccessKind, maps.All(builtinRoles(policy)))
	for _, k := range catalog.Kinds(catalog.ClusterScope, catalog.Rule, catalog.Definition) {
		add(k.Name, snap.Records(k.Name).Prefix(""))
	}
	maps.Copy(rules, rulesOfTables(snap))
	return rules
}

// recordRulesVersion changes whenever a rule does that is not stored with a table or view.
func recordRulesVersion(snap *catalog.Snapshot) uint64 {
	version := snap.Records(catalog.AccessKind).Version()
	for _, k := range catalog.Kinds(catalog.ClusterScope, catalog.Rule, catalog.Definition) {
		version = max(version, snap.Records(k.Name).Version())
	}
	return version
}

func rulesOfTables(snap *catalog.Snapshot) map[ruleKey]string {
	rules := map[ruleKey]string{}
	for _, t := range slices.Concat(snap.Tables(), snap.Views()) {
		maps.Copy(rules, tableRules(snap, t))
	}
	return rules
}

// tableRules returns the rules that are stored with a table or view, which may be nil.
func tableRules(snap *catalog.Snapshot, t *schema.Table) map[ruleKey]string {
	rules := map[ruleKey]string{}
	if t == nil {
		return rules
	}

	if t.Private || t.Reference || t.Definer || t.HasSubject() || t.Untraced || t.Release || t.Protected {
		traits := t.Traits
		traits.Held = schema.Held{} // a refresh changes no rule, and neither do more rows
		traits.Provenance = schema.Provenance{}
		rules[ruleKey{t.Noun(), t.Name}] = ruleText(marshal(struct {
			ID   uint32       `json:"id"`
			View *schema.View `json:"view,omitempty"`
			schema.Traits
		}{t.ID, t.View, traits}))
	}
	for _, k := range catalog.Kinds(catalog.TableScope, catalog.Rule) {
		for _, doc := range snap.Documents(k.Name, t.ID) {
			rules[ruleKey{k.Noun(), strings.TrimSuffix(t.Name+"/"+doc.Name, "/")}] = ruleText(doc.Body)
		}
	}
	return rules
}

// RecordTableRules logs how the context's principal has changed a table's settings and traits since a snapshot.
func (l *Log) RecordTableRules(ctx context.Context, table string, since *catalog.Snapshot) {
	rulesAt := func(snap *catalog.Snapshot) map[ruleKey]string {
		t, _ := snap.Table(table)
		return tableRules(snap, t)
	}
	before, after := rulesAt(since), rulesAt(l.cfg.Catalog.Snapshot())
	for _, key := range differing(before, after) {
		e := key.change(before[key], after[key])
		e.Tables = []string{table}
		l.Record(ctx, e, nil)
	}
}

// differing lists the rules whose texts differ, by name.
func differing(before, after map[ruleKey]string) []ruleKey {
	either := maps.Clone(before)
	maps.Copy(either, after)
	maps.DeleteFunc(either, func(key ruleKey, _ string) bool { return before[key] == after[key] })
	byName := func(a, b ruleKey) int { return strings.Compare(a.String(), b.String()) }
	return slices.SortedFunc(maps.Keys(either), byName)
}
