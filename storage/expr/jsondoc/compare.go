package jsondoc

import (
	"bytes"
	"slices"
	"strconv"
)

// Comparer compares validated documents. Comparing arrays is quadratic, so it polls Stop for cancellation.
type Comparer struct {
	Stop  func() error
	bytes int
	Err   error
}

// pollBytes is the length of the values that are compared between two polls.
const pollBytes = 1 << 16

func (c *Comparer) done(a, b []byte) bool {
	if c.bytes += len(a) + len(b); c.bytes >= pollBytes && c.Stop != nil && c.Err == nil {
		c.bytes, c.Err = 0, c.Stop()
	}
	return c.Err != nil
}

// property is a member of an object.
type property struct{ name, value []byte }

// fewProperties is the size up to which an object's members stay on the stack.
const fewProperties = 12

// properties returns the members of an object by name. The last duplicate wins.
func properties(dst []property, object []byte) []property {
	for k, v := range Members(object) {
		dst = append(dst, property{Unquote(k), v})
	}
	slices.Reverse(dst)
	slices.SortStableFunc(dst, func(a, b property) int { return bytes.Compare(a.name, b.name) })
	return slices.CompactFunc(dst, func(a, b property) bool { return bytes.Equal(a.name, b.name) })
}

// countShared returns how many members two objects have, and how many names they share with values that pass a test.
func countShared(a, b []byte, test func(x, y []byte) bool) (inA, inB, shared int) {
	var bufA, bufB [fewProperties]property
	xs, ys := properties(bufA[:0], a), properties(bufB[:0], b)
	for _, y := range ys {
		i, found := slices.BinarySearchFunc(xs, y.name, func(x property, name []byte) int {
			return bytes.Compare(x.name, name)
		})
		if found && test(xs[i].value, y.value) {
			shared++
		}
	}
	return len(xs), len(ys), shared
}

// elements lists the elements of an array. Any other value stands for an array of itself.
func elements(s []byte) (list [][]byte) {
	if s[0] != '[' {
		return [][]byte{s}
	}
	for _, v := range Members(s) {
		list = append(list, v)
	}
	return list
}

// Contains implements JSON_CONTAINS.
func (c *Comparer) Contains(target, candidate []byte) bool {
	switch {
	case c.done(target, candidate):
		return false
	case target[0] == '[':
		list := elements(target)
		return !slices.ContainsFunc(elements(candidate), func(x []byte) bool {
			return !slices.ContainsFunc(list, func(v []byte) bool { return c.Contains(v, x) })
		})
	case target[0] == '{' && candidate[0] == '{':
		_, wanted, shared := countShared(target, candidate, c.Contains)
		return shared == wanted
	}
	return c.equal(target, candidate)
}

func (c *Comparer) equal(a, b []byte) bool {
	isNumber := func(s []byte) bool { return s[0] == '-' || s[0]-'0' <= 9 }
	switch {
	case c.done(a, b):
		return false
	case isNumber(a) && isNumber(b):
		return sameNumbers(string(a), string(b))
	case a[0] != b[0]:
		return false
	case a[0] == '"':
		return bytes.Equal(Unquote(a), Unquote(b))
	case a[0] == '[':
		return slices.EqualFunc(elements(a), elements(b), c.equal)
	case a[0] == '{':
		inA, inB, shared := countShared(a, b, c.equal)
		return shared == inA && shared == inB
	}
	return true // true, false or null
}

// MemberOf reports whether value is an element of list, or equals it if it is not an array.
func (c *Comparer) MemberOf(value, list []byte) bool { return c.isAmong(value, elements(list)) }

func (c *Comparer) isAmong(value []byte, list [][]byte) bool {
	return slices.ContainsFunc(list, func(x []byte) bool { return c.equal(x, value) })
}

// Overlaps reports whether two documents share an element or a member.
func (c *Comparer) Overlaps(a, b []byte) bool {
	if a[0] == '{' && b[0] == '{' {
		_, _, shared := countShared(a, b, c.equal)
		return shared > 0
	}
	list := elements(a)
	return slices.ContainsFunc(elements(b), func(x []byte) bool { return c.isAmong(x, list) })
}

// sameNumbers compares integers exactly and others as doubles.
func sameNumbers(a, b string) bool {
	if a == b {
		return true
	}
	_, errA := strconv.ParseInt(a, 10, 64)
	_, errB := strconv.ParseInt(b, 10, 64)
	if errA == nil && errB == nil {
		return false
	}
	x, errA := strconv.ParseFloat(a, 64)
	y, errB := strconv.ParseFloat(b, 64)
	return errA == nil && errB == nil && x == y
}
