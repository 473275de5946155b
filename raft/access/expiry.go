package access

import (
	"maps"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// hasEnded reports whether an end, which is zero if there is none, has come.
func hasEnded(end, now time.Time) bool { return !end.IsZero() && !now.Before(end) }

// EnabledAt reports whether the user is neither locked nor past its end.
func (u *User) EnabledAt(now time.Time) bool { return !u.Disabled && !hasEnded(u.ValidUntil, now) }

// RolesAt lists the roles whose membership has not ended.
func (h *Holdings) RolesAt(now time.Time) []string {
	if len(h.RolesUntil) == 0 {
		return h.Roles
	}
	return slices.DeleteFunc(slices.Clone(h.Roles), func(role string) bool { return hasEnded(h.RolesUntil[role], now) })
}

// forever is later than any end.
func forever() time.Time { return time.Date(10_000, time.December, 31, 0, 0, 0, 0, time.UTC) }

// ParseEnd reads the time after VALID UNTIL. It is in UTC unless it has an offset, and a date means its first moment,
// as in Postgres. "" and "infinity" give the zero time.
func ParseEnd(text string) (time.Time, error) {
	if text == "" || fold(text) == "infinity" {
		return time.Time{}, nil
	}

	for _, layout := range []string{
		time.DateOnly, time.DateTime, time.DateTime + "Z07:00", time.DateTime + "Z07", "2006-01-02 15:04",
	} {
		if t, err := time.Parse(layout, strings.Replace(text, "T", " ", 1)); err == nil && t.Year() > 1 {
			return t.UTC(), nil
		}
	}
	return time.Time{}, errs.New(errs.Invalid, "bad-time", "%.40q is not a date or time", text).
		WithHint("write '2027-07-01', '2027-07-01 18:00:00+02:00' or 'infinity'")
}

// Stamp changes whenever anybody's rights may have: with an edit, and when a user or a membership ends.
type Stamp struct {
	Epoch, Version uint64
	Ended          int
}

// Stamp returns the present stamp.
func (p *Policy) Stamp() Stamp { return p.stampAt(time.Now()) }

// Stamp returns the stamp under which the rights were decided.
func (r *Rights) Stamp() Stamp { return r.policy.stampAt(r.at) }

func (p *Policy) stampAt(now time.Time) Stamp {
	return Stamp{p.epoch, p.version, sort.Search(len(p.ends), func(i int) bool { return now.Before(p.ends[i]) })}
}

func (p *Policy) sortedEnds() (ends []time.Time) {
	for user := range p.users.all {
		ends = slices.AppendSeq(append(ends, user.ValidUntil), maps.Values(user.RolesUntil))
	}
	for role := range p.roles.all {
		ends = slices.AppendSeq(ends, maps.Values(role.RolesUntil))
	}
	for _, role := range p.studies {
		ends = append(ends, role.Study.End)
	}

	ends = slices.DeleteFunc(ends, time.Time.IsZero)
	slices.SortFunc(ends, time.Time.Compare)
	return ends
}

// wasNamedIn reports whether names contains a role whose membership has ended. Its masks and policies hold until the
// role is revoked, since a date must not open what the user's other roles read.
func (r *Rights) wasNamedIn(names ...string) bool {
	return slices.ContainsFunc(r.lapsed, func(role *Role) bool { return containsName(names, role.Name) })
}
