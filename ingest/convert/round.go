package convert

import (
	"bytes"
	"cmp"
	"math"
	"strconv"

	"github.com/assaydb/assay/storage/schema"
)

// maxRoundingError is the share of a value that rounding may take. 0.00000000004 must not become 0.
const maxRoundingError = 1e-4

// round shortens a number that has more decimal places than those given, so that <5.1000000000000005 becomes <5.1. It
// returns nil for any other cell.
func (k *classifier) round(cell []byte, places int) []byte {
	if !k.rules.RoundPlaces || len(cell) < len("1.2345e-7") {
		return nil
	}
	var n numeral
	comparator, number := cutComparator(cell)
	if !n.scan(number) || n.zeroPadded() || !k.accepts(&n) {
		return nil
	}
	var buf [48]byte
	digits, whole := n.significant(buf[:0])
	if max(len(digits)-whole, n.scale) <= places || whole > exactDigits {
		return nil
	}

	// A double has 15 good digits, so 123456.10000000001 has only nine good places.
	point := cmp.Or(n.point, '.')
	x, why := ParseDouble(n.appendExact(buf[:0], point), point)
	places = min(places, max(exactDigits-whole, 1))
	text := strconv.AppendFloat(buf[:0], x, 'f', places, 64)
	if rounded, _ := ParseDouble(text, '.'); why != OK || math.Abs(rounded-x) > maxRoundingError*math.Abs(x) {
		return nil
	}

	// The cell has proved its decimal separator, which 5 and 5.123 would not.
	at := len(text) - places - 1
	text[at] = point
	text = bytes.TrimRight(text, "0")
	if kept := len(text) - at - 1; kept == 0 || kept == 3 {
		text = append(text, '0')
	}
	k.buf = append(append(k.buf[:0], comparator...), text...)
	return k.buf
}

func (d *decider) noteRounded() {
	keepsMore := d.target.Type.Kind == schema.Double || d.target.Type.Scale > maxWidenedScale
	if first := d.e.Rounded; first.Cell != "" && !keepsMore {
		d.warn("cells", "rounded", first.Line,
			"has numbers with more than ten decimal places (first in line %d), which were rounded", first.Line)
		d.weigh(Routine)
	}
}
