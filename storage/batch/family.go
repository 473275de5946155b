package batch

// Family identifies successive versions of an append-only dictionary. A code has the same value in every version that
// contains it. Families are compared by pointer, so the struct must not be zero-sized.
type Family struct{ _ byte }

// NewFamily returns a new, unique Family.
func NewFamily() *Family { return new(Family) }

// Extends reports whether every code of o has the same value in d.
func (d *Dictionary) Extends(o *Dictionary) bool {
	return d == o || d.Family != nil && d.Family == o.Family && d.Values.Len >= o.Values.Len
}
