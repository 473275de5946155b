package study

import (
	"cmp"
	"context"
	"slices"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/saved"
)

// isApplicant reports whether the caller has the applicant's powers. From the approval on, they need a membership.
func (o opened) isApplicant() bool {
	return o.is(o.Applicant.UserID) && (o.Approved == nil || o.isMemberOf(o.Approved))
}

// withApplicant adds an applicant who names only colleagues. A steward may apply for others without joining them.
func (c *change) withApplicant(members []string) []string {
	if len(members) == 0 || !c.isApplicant() || c.Rights.Can(access.Manage) == nil {
		return members
	}
	return distinct(append(slices.Clone(members), c.Rights.Principal().Name))
}

// HandOver makes another member the applicant.
func (s Studies) HandOver(ctx context.Context, name, user string) error {
	return s.update(ctx, name, func(c *change) error {
		if !c.mayEdit() {
			return errDenied("only its applicant or a steward can hand a study over")
		}
		u, exists := c.Rights.Policy().User(user)
		if !exists || !slices.Contains(cmp.Or(c.Approved, c.Applied).MemberIDs, u.ID) {
			return errBad("%.130q is no member of study %q", user, c.Name).
				WithHint("choose a member; a new one needs an approval first")
		}
		c.Applicant = saved.Owner{Name: u.Name, UserID: u.ID}
		return nil
	})
}
