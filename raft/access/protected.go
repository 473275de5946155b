package access

import (
	"slices"

	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// A protected table implies rules; it stores none. Those who keep it, which are its managers and the senders of its
// rows, read it like any other. Everybody else needs a grant that names it, and gets the columns that this opens,
// pseudonyms for its subject, and nobody who has opted out.

const notOptedOut = "`_subject` NOT IN TABLE " + schema.OptOutTable

// needsName reports whether a grant on a whole database would not give what g does.
func (p *Policy) needsName(t *schema.Table, g Grant) bool {
	return t.Private || g.Right == Select && p.isClosed(t)
}

// mayKeep reports whether a SELECT on a whole database can belong to a part that keeps a closed table.
func (r *Rights) mayKeep(g HeldGrant, t *schema.Table) bool {
	return kindOf(g) == hospitalSources || r.granted(Manage, t).all ||
		g.bySource() && r.granted(Load, t).isAny()
}

func (b *partBuilder) keepsTable() bool { return b.manages || b.isSteward() || b.sendsRows() }

// isSteward reports whether the chain looks after the platform's tables, and not just after its own.
func (b *partBuilder) isSteward() bool {
	return b.kind != studyRows && len(b.grantsIn(b.chain, Manage, nil)) > 0
}

// sendsRows reports whether the part has only rows of the sources that its chain delivers.
func (b *partBuilder) sendsRows() bool {
	if b.kind == hospitalSources || b.kind >= allSources {
		return b.kind == hospitalSources
	}
	loads := b.grantsIn(b.chain, Load, b.current())
	for _, g := range b.selects {
		for _, source := range b.reachOf(g.Grant).sources {
			if !slices.ContainsFunc(loads, func(load HeldGrant) bool { return b.reachOf(load.Grant).has(source) }) {
				return false
			}
		}
	}
	return true
}

// applyProtection follows the stored rules.
func (b *partBuilder) applyProtection() error {
	today := b.current()
	masks := today.Protected && !b.keepsTable()
	b.part.OptOuts = (today.Protected || today.ObeysOptOuts()) && b.obeysOptOuts()
	b.part.Closes = (today.HasUnnamedPatients() || b.table.HasUnnamedPatients() && today.Untraced) && b.obeysOptOuts()
	if !masks && !b.part.OptOuts {
		return nil
	}

	t := b.table.WithSubjectOf(today)
	if !t.HasSubject() && !masks && today.OnlyCarries() {
		// The version is from before the first row of a single patient, so only its own traits can close it.
		b.part.OptOuts = false
		return nil
	}
	if !t.HasSubject() {
		return denied("table %q is protected, and does not say which column identifies its patients", t.Name).
			WithHint("a steward can name it with ALTER TABLE %s SET SUBJECT (column)", sqlName(today))
	}
	if b.part.OptOuts {
		b.because("rows", "only if "+notOptedOut, "PROTECTED")
	}
	if at := t.ColumnByID(t.Subject.Column); masks && at >= 0 {
		b.maskSubject(t.Columns[at])
	}
	return nil
}

// obeysOptOuts reports whether the part lacks those who have opted out.
func (b *partBuilder) obeysOptOuts() bool {
	switch {
	case b.upkeep && b.manages:
		return false
	case b.principal.Delegate: // a stored query passes its result on
		return true
	case b.sendsRows():
		return false
	case b.part.Filtered: // these are a study's rows, even for a steward
		return true
	}
	return !b.isSteward() && (!b.manages || b.current().FromProtected)
}

// maskSubject leaves a study its own pseudonyms.
func (b *partBuilder) maskSubject(identifier schema.Column) {
	for _, c := range b.table.Columns {
		how, masked := b.part.Masks[c.ID]
		switch {
		case b.part.Hidden[c.ID], how.Method == MaskHash:
			continue
		case c.ID == identifier.ID && !masked:
			how = Masking{Method: MaskHash, Label: subject.ProtectedLabel, Keyed: true}
		case c.ID == identifier.ID, mainColumn(c.Name) == fold(identifier.Name):
			how = Masking{Method: MaskNull}
		case b.current().ColumnByID(c.ID) < 0 && !masked: // it may be an earlier form of the subject
			b.hide(c.ID)
			continue
		default:
			continue
		}
		b.part.Masks = withEntry(b.part.Masks, c.ID, how)
		b.because("column "+c.Name, "masked: "+how.String(), "PROTECTED")
	}
}

// GetsPseudonymsFor reports whether the principal must not see the identifiers in some parts of a table, which a view
// or an endpoint reads for it with its owner's rights.
func (r *Rights) GetsPseudonymsFor(t *schema.Table, parts []Part) bool {
	return t.Protected && !r.Table(t).Covers(TableView{Parts: parts})
}

// ForUpkeep returns the rights that decide on changing a table. Opt-outs do not keep its manager from that, since the
// rows that they hide are rewritten as they are.
func (r *Rights) ForUpkeep() *Rights {
	upkeep := *r
	upkeep.upkeep = true
	return &upkeep
}

// CopyRules gives a table the row policies, masks and revocations of another, unless it has some under their names. It
// needs no right, since they only restrict. to need not exist yet, but must have its ID.
func (e *Edit) CopyRules(from, to *schema.Table) {
	p, target := e.actor.policy, Ref{to.ID, to.Name}
	byName := func(column Ref) Ref {
		c, _ := columnNamed(to, column.Name)
		return Ref{c.ID, column.Name}
	}

	var policies []*RowPolicy
	for _, old := range p.rowPoliciesOn(from) {
		rp := *old
		rp.Table, rp.Conditions, rp.Reads = target, slices.Clone(old.Conditions), slices.Clone(old.Reads)
		for i, c := range rp.Conditions {
			rp.Conditions[i].Column = byName(c.Column)
		}
		if len(rp.Reads) > 0 {
			rp.Reads[0].Table = target
		}
		policies = append(policies, &rp)
	}
	var masks []*Mask
	for _, old := range p.masksOn(from) {
		m := *old
		m.Table, m.Column = target, byName(old.Column)
		masks = append(masks, &m)
	}
	e.policy.reinstate(to, policies, masks, func(name string) bool { return name == FencePolicy || isClosure(name) })

	for _, name := range p.AccountNames() {
		for _, g := range p.holdingsOf(name).Revoked {
			if g.hasTargetOf(Grant{Right: g.Right, Table: Ref{from.ID, from.Name}}) {
				h, _ := e.holdingsOf(name) // it exists
				h.withdraw(Grant{Right: g.Right, Table: target, Database: to.Database})
			}
		}
	}
}
