package expr

import (
	"strings"
	"time"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/timefmt"
	"github.com/assaydb/assay/storage/timezone"
)

// Location resolves an IANA zone name or a UTC offset such as +05:30. The empty name is UTC.
func Location(name string) (*time.Location, error) {
	if name == "" || strings.EqualFold(name, "utc") {
		return time.UTC, nil
	}
	if len(name) > 2 && name[2] == ':' { // +5:30
		name = name[:1] + "0" + name[1:]
	}
	if name[0] == '+' || name[0] == '-' {
		seconds, ok := timefmt.ParseOffset(name)
		if !ok {
			return nil, errs.New(errs.Invalid, "bad-time-zone", "%q is not a UTC offset", name)
		}
		return time.FixedZone(timefmt.OffsetName(seconds), seconds), nil
	}

	if strings.EqualFold(name, "local") {
		return nil, errs.New(errs.Invalid, "bad-time-zone", "the server's local time zone cannot be used; name a zone")
	}
	return timezone.Load(name)
}

// IsNamedZone reports whether Location takes a zone's offsets from the archive, as opposed to UTC or a fixed offset.
func IsNamedZone(name string) bool {
	return name != "" && !strings.EqualFold(name, "utc") && name[0] != '+' && name[0] != '-'
}

// ConvertsZones reports whether an expression may read named zones other than the request's.
func ConvertsZones(e Expr) bool {
	return contains(e, func(e Expr) bool {
		c, ok := e.(*Call)
		if !ok {
			return false
		}
		body, zone := unseal(c)
		return c.Name == "convert_tz" || body != nil && (IsNamedZone(zone) || ConvertsZones(body))
	})
}

func zoneOf(env *Env) *timefmt.Zone {
	if env == nil {
		return timefmt.NewZone(nil)
	}
	return timefmt.NewZone(env.Zone)
}

// zoneCache holds the zones loaded by CONVERT_TZ. Unknown names map to nil.
type zoneCache map[string]*timefmt.Zone

// maxZones bounds the cache against columns of arbitrary names.
const maxZones = 1024

func (zs zoneCache) get(name []byte) *timefmt.Zone {
	if z, ok := zs[string(name)]; ok {
		return z
	}
	if len(zs) > maxZones {
		clear(zs)
	}
	z := loadZone(string(name))
	zs[string(name)] = z
	return z
}

// loadZone reads UTC, +hh:mm or a name of the IANA database; nil when there is no such zone.
func loadZone(name string) *timefmt.Zone {
	if name == "" {
		return nil
	}
	if strings.EqualFold(name, "system") { // the clock of every server is UTC
		return &timefmt.Zone{}
	}
	loc, err := Location(name)
	if err != nil {
		return nil
	}
	return timefmt.NewZone(loc)
}

func convertTZ(c *Call, env *Env) (rowFunc, error) {
	z, known := zoneOf(env), zoneCache{}
	_, fixedFrom := isLiteral(c.Operands[1])
	_, fixedTo := isLiteral(c.Operands[2])
	constant := fixedFrom && fixedTo
	var names [2]string
	var from, to *timefmt.Zone
	var fromOwnZone bool
	return func(r *row) error {
		if from == nil || !constant && (names[0] != string(r.text(1)) || names[1] != string(r.text(2))) {
			names = [2]string{string(r.text(1)), string(r.text(2))}
			from, to = known.get(r.text(1)), known.get(r.text(2))
			fromOwnZone = from != nil && from.String() == z.String()
		}
		switch {
		case from == nil || to == nil:
		case fromOwnZone: // the instant is known, even in a repeated hour
			r.setWall(to.Wall(r.i64(0)), z)
		default:
			r.setWall(to.Wall(from.Instant(z.Wall(r.i64(0)))), z)
		}
		return nil
	}, nil
}
