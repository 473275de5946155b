package supersede

import (
	"bytes"
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/assaydb/assay/ingest/calendar"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// Order compares two deliveries of a source. The greater one's version of a result counts: that of the later period,
// and then of the later load. The months of a rolling export have its period. Deliveries without a calendar period
// come before all that have one.
func Order(a, b *catalog.Delivery) int {
	return cmp.Or(ComparePeriods(cmp.Or(a.Export, a.Period), cmp.Or(b.Export, b.Period)),
		cmp.Compare(a.LoadedAt, b.LoadedAt), bytes.Compare(a.SHA256[:], b.SHA256[:]))
}

// ComparePeriods compares two periods by their ends.
func ComparePeriods(a, b string) int {
	end := func(period string) int64 {
		if p, ok := calendar.Parse(period); ok {
			return p.End().Unix()
		}
		return math.MinInt64
	}
	if a == b {
		return 0
	}
	return cmp.Compare(end(a), end(b))
}

// version is one row with a key.
type version struct {
	*input
	position  int64
	withdraws bool
}

// rankAll decides on the versions of each key.
func (c *Comparison) rankAll(ctx context.Context, sorter *tupleSorter) error {
	ranked := slices.SortedFunc(slices.Values(c.inputs), func(a, b *input) int { return Order(a.delivery, b.delivery) })
	for i := 1; i < len(ranked); i++ {
		ranked[i].rank = ranked[i-1].rank + Order(ranked[i].delivery, ranked[i-1].delivery)
	}

	var key [2]int64
	var versions []version
	err := sorter.each(ctx, func(t tuple) (err error) {
		if [2]int64(t[:2]) != key {
			err = c.decide(ctx, versions)
			key, versions = [2]int64(t[:2]), versions[:0]
		}
		v := version{c.inputAt(t[2] / 2), t[2] / 2, t[2]%2 == 1}

		// A wrong key may be in millions of lines, so the earlier ones of an input are settled at once.
		if n := len(versions); n > 1 && versions[n-2].input == v.input && c.req.Cause != Statement {
			c.repeat(versions[n-2])
			versions = slices.Delete(versions, n-2, n-1)
		}
		versions = append(versions, v)
		return err
	})
	if err != nil {
		return err
	}
	return c.decide(ctx, versions)
}

func (c *Comparison) decide(ctx context.Context, versions []version) error {
	slices.SortFunc(versions, func(a, b version) int {
		return cmp.Or(b.rank-a.rank, int(a.shelf)-int(b.shelf), cmp.Compare(b.position, a.position))
	})

	switch c.req.Cause {
	case Statement:
		return c.decideStatement(ctx, versions)
	case NewKey, NewRules:
		c.decideWithinReach(versions)
		return nil
	case Load:
		c.count(versions)
	}
	c.place(versions)
	return nil
}

// decideWithinReach keeps versions apart that their loads would not have compared.
func (c *Comparison) decideWithinReach(versions []version) {
	first := 0
	for end := 1; end <= len(versions); end++ {
		if end < len(versions) {
			later, earlier := c.footprints.of(versions[end-1].delivery), c.footprints.of(versions[end].delivery)
			if later.reaches(earlier) || earlier.reaches(later) {
				continue
			}
			c.Apart++
		}

		for _, v := range versions[first:end] {
			if end-first > 1 && (v.shelf == schema.Current || v == versions[first]) {
				c.compare(v, compareSubject)
			}
		}
		c.place(versions[first:end])
		first = end
	}
}

// place finds the shelves of a key's versions, which come with the highest first. A row that stays moves only for a
// reason that is in sight: down if a higher one arrives, and up if a higher one leaves.
func (c *Comparison) place(versions []version) {
	var above *version
	arrived, left := false, false
	// If even the highest was superseded, an erasure or retention has removed its successor, and nothing returns.
	orphaned := len(versions) > 0 && versions[0].role == leaving && versions[0].shelf == schema.Superseded &&
		c.lost == nil
	for i, v := range versions {
		switch {
		case v.role == leaving:
			left = true
			continue
		case v.shelf == schema.Deleted, v.role == staying && v.shelf == schema.Repeated:
		case above != nil && above.delivery == v.delivery && v.role == arriving:
			c.repeat(v)
		case v.withdraws:
			c.move(v, schema.Withdrawn)
		case above == nil && !orphaned && c.mayCount(v, left, versions[i+1:]):
			c.move(v, schema.Current)
		case above != nil && (arrived || v.role == arriving):
			c.move(v, schema.Superseded)
		default:
			if v.shelf == schema.Current { // nothing above has superseded it
				above = nil
			}
		}

		if above != nil {
			c.link(above.delivery, v.delivery)
		}
		above, arrived = &versions[i], arrived || v.role == arriving
	}
}

// mayCount reports whether the highest version of a key becomes the current one. left says that a higher one leaves.
func (c *Comparison) mayCount(v version, left bool, below []version) bool {
	if v.role == arriving {
		return c.req.Cause != NewRules || v.shelf == schema.Withdrawn
	}
	counts := func(o version) bool { return o.role == staying && o.shelf == schema.Current }
	return (left || c.lost != nil && Order(c.lost, v.delivery) > 0) && !slices.ContainsFunc(below, counts)
}

// link lets later changes of either delivery find the other.
func (c *Comparison) link(later, earlier *catalog.Delivery) {
	if f := c.footprints.of(earlier); f.dated {
		c.footprints.of(later).add(f.own)
	}
}

// repeat shelves a row whose key is in a later line of its file too.
func (c *Comparison) repeat(v version) {
	if v.role != arriving || v.shelf == schema.Deleted || v.shelf == schema.Repeated {
		return
	}
	c.Repeated++
	c.move(v, schema.Repeated)
	if c.req.Cause != Exchange {
		c.compare(v, compareSubject)
	}
}

func (c *Comparison) move(v version, to schema.Shelf) {
	if to != v.shelf {
		v.moves[to]++
		c.marks.add(v.position, moveTo(to))
	}
}

func (c *Comparison) compare(v version, how mark) {
	if v.shelf != schema.Deleted && (how != compareSubject || c.req.Table.HasSubject()) {
		v.compared = true
		c.marks.add(v.position, how)
	}
}

// count classifies a file's last line with a key. compareContents then finds those that are unchanged.
func (c *Comparison) count(versions []version) {
	at := slices.IndexFunc(versions, func(v version) bool { return v.role == arriving })
	if at < 0 {
		return
	}
	line := versions[at]
	before := slices.IndexFunc(versions, func(v version) bool { return v.role != arriving })
	stays := slices.IndexFunc(versions, func(v version) bool { return v.role == staying })

	switch {
	case stays >= 0 && stays < at:
		c.Outdated++
		c.compare(line, compareValues|isOutdated)
		c.compare(versions[stays], compareValues|isOutdated)
	case line.withdraws && before >= 0 && versions[before].withdraws:
		c.Unchanged++
	case line.withdraws:
		c.Withdrawn++
	case before < 0:
		c.New++
	case versions[before].shelf == schema.Deleted:
		c.New++
		c.Undeleted++
	default:
		c.Amended++
		c.compare(line, compareValues)
		c.compare(versions[before], compareValues)
	}

	if len(versions) > 1 {
		c.compare(line, compareSubject)
	}
	if stays >= 0 {
		if d := versions[stays].delivery; d.Export != "" && d.SHA256 == line.delivery.SHA256 &&
			d.Period != line.delivery.Period {
			c.Divided++
		}
		// The patient of a version that this file replaces has been accepted already.
		if replaced := slices.IndexFunc(versions, func(v version) bool { return v.role == leaving }); replaced >= 0 {
			stays = replaced
		}
		c.compare(versions[stays], compareSubject)
	}
}
