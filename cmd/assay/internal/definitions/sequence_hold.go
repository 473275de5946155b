package definitions

import (
	"maps"
	"slices"
	"strings"
)

func (q *sequencer) isPending(key string) bool {
	a, planned := q.planned[key]
	return planned && !a.drops && !q.done[key]
}

func (q *sequencer) isMissing(key string) bool  { return q.isPending(key) && q.before[key] == nil }
func (q *sequencer) wasDropped(key string) bool { return q.planned[key].drops && q.done[key] }

func (q *sequencer) lacksUser(names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return q.isMissing("user " + strings.ToLower(name)) })
}

// isBlocked reports whether an action must wait for another, or would fail or show too much.
func (q *sequencer) isBlocked(a action) bool {
	if f, ok := a.definition.(*fence); ok {
		return q.lacksRules(f.Table) || slices.ContainsFunc(tableKeys(f.Table), q.isPending)
	}
	if a.drops {
		return false
	}

	switch d := a.definition.(type) {
	case *grant:
		incomplete := func(key string) bool {
			return q.isMissing(key) || slices.ContainsFunc(q.rewritten(key), q.isPending)
		}
		lacksColumns := len(d.Columns) > 0 && slices.ContainsFunc(tableKeys(d.Table), q.isPending)
		return q.lacksUser(d.Grantee) || lacksColumns || slices.ContainsFunc(q.targets(d.Grant), incomplete) ||
			!q.before.hasTable(d.Table) && q.lacksRules(d.Table) // an existing table has a fence
	case *revocation:
		return q.lacksUser(d.Grantee) || slices.ContainsFunc(tableKeys(d.Table), q.isMissing)
	case *policy, *mask:
		table, audience := restrictionOf(d)
		return q.lacksUser(slices.Concat(audience.To, audience.Except)...) ||
			slices.ContainsFunc(slices.Concat(tableKeys(table), q.closure(a.key())[1:]), q.isPending)
	}
	return slices.ContainsFunc(q.closure(a.key())[1:], q.isPending)
}

// lacksRules reports whether a restriction on a table cannot be made yet.
func (q *sequencer) lacksRules(table string) bool {
	return table != "" && slices.ContainsFunc(q.waiting, func(a action) bool {
		on, _ := restrictionOf(a.definition)
		return strings.EqualFold(on, table) && q.isBlocked(a)
	})
}

// hold returns the action that puts a fence or pause, and plans its end. Saving a schedule ends its pause.
func (q *sequencer) hold(d definition) action {
	o := &object{definition: d}
	if _, planned := q.planned[o.key()]; !planned {
		q.waiting = append(q.waiting, action{object: o, drops: true, auxiliary: true})
	}
	return action{object: o, auxiliary: true}
}

// fenceBefore returns a fence if an action brings rows to readers whose rights are about to change, or else nil.
func (q *sequencer) fenceBefore(a action) *fence {
	old := q.before.counterpart(a.object)
	mayRestrict := func(other action) bool {
		if table, _ := restrictionOf(other.definition); table != "" {
			return strings.EqualFold(table, a.label())
		}
		g, isGrant := other.definition.(*grant)
		onlyAllows := isGrant && g.Role == "" && q.before[other.key()] == nil
		return !onlyAllows && !other.auxiliary
	}

	var needed bool
	switch d := q.after.counterpart(a.object).(type) {
	case *attachedTable:
		needed = slices.ContainsFunc(q.in(switching), mayRestrict)
	case *table:
		was, exists := old.(*table)
		changesReaders := exists && (was.Owner != d.Owner || was.Reference && !d.Reference)
		needed = changesReaders && slices.ContainsFunc(q.in(switching), mayRestrict) || q.precedesItsRules(was, d)
	}
	if !needed {
		return nil
	}

	f := q.fenceOn(a.label())
	f.standIn = old == nil
	return f
}

// precedesItsRules reports whether a load could fill a new table or column before it is restricted. old may be nil.
func (q *sequencer) precedesItsRules(old, next *table) bool {
	return q.fencesEmptyColumns && slices.ContainsFunc(q.in(switching), func(a action) bool {
		if table, _ := restrictionOf(a.definition); a.drops || !strings.EqualFold(table, next.Name) {
			return false
		}
		if old == nil {
			return !next.Private
		}
		m, isMask := a.definition.(*mask)
		return isMask && old.Columns.index(m.Column) < 0
	})
}

// fenceOn returns a fence for everybody whom a table's old or new rules restrict.
func (q *sequencer) fenceOn(table string) *fence {
	named := map[string]bool{}
	for _, o := range slices.Concat(q.before.sorted(), q.after.sorted()) {
		if on, audience := restrictionOf(o.definition); strings.EqualFold(on, table) {
			for _, name := range audience.To {
				named[strings.ToLower(name)] = true
			}
		}
	}
	maps.DeleteFunc(named, func(name string, _ bool) bool { return q.before.accountNamed(name) == nil })
	return newFence(table, slices.Sorted(maps.Keys(named))...)
}

// wouldMix reports whether a definition would be partly old and partly new once some changes of access are made: its
// old query with new readers or with its owner's new rights, or an old query over a new one.
func (q *sequencer) wouldMix(key string, changes []action) bool {
	if rewritten := q.rewritten(key); len(rewritten) != 1 {
		return len(rewritten) > 1
	}

	ofMember := slices.ContainsFunc(q.closure(key), func(input string) bool {
		before, _ := q.queries(input)
		return before.lends && before.owner != ""
	})
	return slices.ContainsFunc(changes, func(a action) bool {
		g, isGrant := a.definition.(*grant)
		addsReaders := !a.drops && (isGrant && g.Role != "" || a.kind() == "user")
		return ofMember || addsReaders && !strings.HasPrefix(key, "schedule ")
	})
}

// suspendGrants returns the actions that take away the grants which are to stay, but would show too much meanwhile. It
// plans their return.
func (q *sequencer) suspendGrants(changes []action) (suspended []action) {
	mixes := func(key string) bool { return !q.wasDropped(key) && q.wouldMix(key, changes) }
	for _, o := range q.before.sorted() {
		g, ok := o.definition.(*grant)
		if !ok || o.implied {
			continue
		}
		switch a, planned := q.planned[o.key()]; {
		case planned && q.isBlocked(a):
		case !planned && slices.ContainsFunc(q.targets(g.Grant), mixes):
			if v := q.after["view "+strings.ToLower(g.Table)]; v == nil || queryOf(v.definition).lends {
				q.waiting = append(q.waiting, action{object: o, auxiliary: true}) // a plain view takes no grant
			}
		default:
			continue
		}
		suspended = append(suspended, action{object: o, drops: true, auxiliary: true})
	}
	return suspended
}
