package expr

import (
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

const (
	microsPerSecond = int64(1_000_000)
	microsPerMinute = 60 * microsPerSecond
	microsPerHour   = 60 * microsPerMinute
	microsPerDay    = 24 * microsPerHour
)

// Days and wall clocks that DATE and TIMESTAMP can hold: years 1 to 9999.
var (
	minDay = kernel.Days(1, 1, 1)
	maxDay = kernel.Days(9999, 12, 31)
)

func dayInRange(d int64) bool   { return d >= minDay && d <= maxDay }
func wallInRange(us int64) bool { return dayInRange(schema.DayOf(us)) }

// Location finds a time zone: an offset from UTC such as +05:30, or a name of the IANA database, of which "" is UTC.
func Location(name string) (*time.Location, error) {
	if name == "" || strings.EqualFold(name, "utc") {
		return time.UTC, nil
	}
	if len(name) > 2 && name[2] == ':' { // +5:30
		name = name[:1] + "0" + name[1:]
	}
	p, c := parser{s: name}, clock{}
	if p.peek() == '+' || p.peek() == '-' {
		if !p.zone(&c) || !p.done() || c.offset == nil {
			return nil, errs.New(errs.Invalid, "bad-time-zone", "%q is no offset from UTC", name)
		}
		seconds := int(*c.offset / microsPerSecond)
		return time.FixedZone(offsetName(seconds), seconds), nil
	}
	if strings.EqualFold(name, "local") {
		return nil, errs.New(errs.Invalid, "bad-time-zone", "the time zone of a machine is not that of a query")
	}
	return time.LoadLocation(name)
}

// offsetName is an offset as +hh:mm.
func offsetName(seconds int) string {
	sign := '+'
	if seconds < 0 {
		sign, seconds = '-', -seconds
	}
	return fmt.Sprintf("%c%02d:%02d", sign, seconds/3600, seconds/60%60)
}

// zone converts between instants and wall clocks, both in microseconds since 1970. It remembers the stretches of constant offset that
// it met, so it belongs to one goroutine.
type zone struct {
	loc *time.Location // nil for UTC
	stretch
	met  []stretch
	next int
}

// stretch is the instants from lo to hi (exclusive) for which an offset holds.
type stretch struct {
	lo, hi, offset int64
}

// mostStretches bounds those that are remembered: a year has two of them where clocks are changed.
const mostStretches = 64

func newZone(env *Env) *zone {
	if env == nil || env.Zone == nil || env.Zone == time.UTC || env.Zone.String() == "UTC" {
		return &zone{}
	}
	return &zone{loc: env.Zone, stretch: stretch{lo: 1, hi: 0}}
}

// wall returns what a clock in the zone shows at an instant.
func (z *zone) wall(us int64) int64 {
	if z == nil || z.loc == nil {
		return us
	}
	if us < z.lo || us >= z.hi {
		z.find(us)
	}
	return us + z.offset
}

// walls returns the wall clocks of instants, which are the same in UTC.
func (z *zone) walls(scratch *[]int64, x []int64) []int64 {
	if z == nil || z.loc == nil {
		return x
	}
	*scratch = sized(*scratch, len(x))
	out := (*scratch)[:len(x)]
	now := z.stretch
	for i, us := range x {
		if us < now.lo || us >= now.hi {
			z.find(us)
			now = z.stretch
		}
		out[i] = us + now.offset
	}
	return out
}

// find makes current the stretch that holds an instant.
func (z *zone) find(us int64) {
	for _, s := range z.met {
		if us >= s.lo && us < s.hi {
			z.stretch = s
			return
		}
	}
	t := time.UnixMicro(us).In(z.loc)
	_, off := t.Zone()
	z.stretch = stretch{lo: math.MinInt64, hi: math.MaxInt64, offset: int64(off) * microsPerSecond}
	start, end := t.ZoneBounds()
	if !start.IsZero() {
		z.lo = start.UnixMicro()
	}
	if !end.IsZero() {
		z.hi = end.UnixMicro()
	}
	if len(z.met) < mostStretches {
		z.met = append(z.met, z.stretch)
		return
	}
	z.met[z.next] = z.stretch
	z.next = (z.next + 1) % mostStretches
}

// instant returns the first moment at which a clock in the zone shows wall or later: the earlier one of an hour that
// comes twice, and the end of the gap for one that is skipped. time.Date leaves both choices open.
func (z *zone) instant(wall int64) int64 {
	if z == nil || z.loc == nil {
		return wall
	}
	if us := wall - z.offset; us >= z.lo+microsPerDay && us < z.hi-microsPerDay {
		return us
	}

	// Offsets are less than a day, so these are the offsets before and after any change nearby.
	var tried [2]int64
	for i, near := range [...]int64{wall - microsPerDay, wall + microsPerDay} {
		if tried[i] = wall - (z.wall(near) - near); z.wall(tried[i]) == wall {
			return tried[i]
		}
	}
	z.find(tried[0]) // by the old offset, a skipped time lies after the change
	return z.lo
}

// reached is instant for the result of a sum. A skipped time is read by the offset of the side that the sum came from,
// so that 01:45 plus 30 minutes is 03:15 and not the end of the gap.
func (z *zone) reached(wall int64, backwards bool) int64 {
	us := z.instant(wall)
	if z.wall(us) == wall {
		return us
	}
	if !backwards {
		us--
	}
	return wall - (z.wall(us) - us)
}
