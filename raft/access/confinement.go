package access

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/assaydb/assay/storage/expr"
)

// A study is confined if its role has networks. Those apply to a member's whole account, and add up with the networks
// of the member's other roles. Both may surprise an administrator.

// ConfinementDoubt says that the networks of a study do less, or more, for one member than they seem to.
type ConfinementDoubt struct {
	User  string
	Study string // its role
	// Delivers says that the member is a clerk, whom the networks keep from delivering from anywhere else. Otherwise,
	// the member can read the study from outside them.
	Delivers bool
}

// Warning describes the doubt.
func (d ConfinementDoubt) Warning() expr.Warning {
	if d.Delivers {
		return expr.Warning{Code: "study-networks", Message: fmt.Sprintf("%s delivers files, and can no longer do so "+
			"from outside the networks of %s; give that person a second account for the study", d.User, d.Study)}
	}
	return expr.Warning{Code: "study-networks", Message: fmt.Sprintf("%s can read %s from outside its networks, "+
		"because another study, another role or the account allows other networks; give that person a second "+
		"account for the study", d.User, d.Study)}
}

// ConfinementDoubts lists the doubts about the members of all confined studies.
func (p *Policy) ConfinementDoubts() (all []ConfinementDoubt) {
	for _, role := range p.studies {
		if len(role.Limits.Networks) == 0 {
			continue
		}
		for _, id := range role.Study.Members {
			if u, exists := p.UserByID(id); exists {
				all = append(all, p.For(u.Principal()).doubtsAbout(role)...)
			}
		}
	}
	return all
}

// NewConfinementDoubts lists those that an earlier policy did not have.
func (p *Policy) NewConfinementDoubts(before *Policy) []ConfinementDoubt {
	doubts := p.ConfinementDoubts()
	if len(doubts) == 0 {
		return nil
	}
	known := before.ConfinementDoubts()
	return slices.DeleteFunc(doubts, func(d ConfinementDoubt) bool { return slices.Contains(known, d) })
}

func (r *Rights) doubtsAbout(study *Role) []ConfinementDoubt {
	if !r.Active() || !slices.Contains(r.Roles(), study.Name) { // the study may have ended
		return nil
	}
	isOutside := func(n netip.Prefix) bool {
		return !slices.ContainsFunc(study.Limits.Networks, func(allowed netip.Prefix) bool {
			return allowed.Bits() <= n.Bits() && allowed.Contains(n.Addr())
		})
	}
	isClerksGrant := func(g HeldGrant) bool { return g.Right == Load && len(r.reachOf(g.Grant).sources) > 0 }

	doubt := ConfinementDoubt{User: r.user.Name, Study: study.Name}
	switch {
	case slices.ContainsFunc(r.Limits().Networks, isOutside):
	case slices.ContainsFunc(r.grants, isClerksGrant):
		doubt.Delivers = true
	default:
		return nil
	}
	return []ConfinementDoubt{doubt}
}
