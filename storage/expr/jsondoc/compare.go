package jsondoc

import (
	"bytes"
	"encoding/json"
	"strconv"
)

// Decode decodes a document into Go values, keeping numbers as text.
func Decode(s []byte) (any, bool) {
	s, ok := Validate(s)
	if !ok {
		return nil, false
	}
	d := json.NewDecoder(bytes.NewReader(s))
	d.UseNumber()
	var v any
	return v, d.Decode(&v) == nil
}

// Comparer compares decoded documents. Comparing arrays is quadratic, so it polls Stop for cancellation.
type Comparer struct {
	Stop  func() error
	steps int
	Err   error
}

func (c *Comparer) done() bool {
	if c.steps++; c.steps%4096 == 0 && c.Stop != nil && c.Err == nil {
		c.Err = c.Stop()
	}
	return c.Err != nil
}

// Contains implements JSON_CONTAINS.
func (c *Comparer) Contains(target, candidate any) bool {
	if c.done() {
		return false
	}

	list, isList := target.([]any)
	if inner, ok := candidate.([]any); ok && isList {
		for _, x := range inner {
			if !c.within(list, x) {
				return false
			}
		}
		return true
	}
	if isList {
		return c.within(list, candidate)
	}

	members, isObject := target.(map[string]any)
	inner, ok := candidate.(map[string]any)
	if !ok || !isObject {
		return c.equal(target, candidate)
	}

	for k, x := range inner {
		if v, ok := members[k]; !ok || !c.Contains(v, x) {
			return false
		}
	}
	return true
}

func (c *Comparer) within(list []any, x any) bool {
	for _, v := range list {
		if c.Contains(v, x) {
			return true
		}
	}
	return false
}

func (c *Comparer) equal(a, b any) bool {
	if c.done() {
		return false
	}

	switch a := a.(type) {
	case json.Number:
		b, ok := b.(json.Number)
		return ok && sameNumbers(string(a), string(b))
	case []any:
		b, ok := b.([]any)
		if !ok || len(a) != len(b) {
			return false
		}
		for i := range a {
			if !c.equal(a[i], b[i]) {
				return false
			}
		}
		return true
	case map[string]any:
		b, ok := b.(map[string]any)
		if !ok || len(a) != len(b) {
			return false
		}
		for k, x := range a {
			if y, ok := b[k]; !ok || !c.equal(x, y) {
				return false
			}
		}
		return true
	}

	switch b.(type) {
	case json.Number, []any, map[string]any:
		return false
	}
	return a == b
}

// MemberOf reports whether value is an element of list, or equals it if it is not an array.
func (c *Comparer) MemberOf(value, list any) bool {
	elements, ok := list.([]any)
	if !ok {
		return c.equal(list, value)
	}
	for _, x := range elements {
		if c.equal(x, value) {
			return true
		}
	}
	return false
}

// Overlaps reports whether two documents share an element or a member.
func (c *Comparer) Overlaps(a, b any) bool {
	listA, isA := a.([]any)
	if _, isB := b.([]any); !isA && isB {
		return c.Overlaps(b, a)
	}
	if isA {
		listB, ok := b.([]any)
		if !ok {
			listB = []any{b}
		}
		for _, x := range listB {
			if c.MemberOf(x, listA) {
				return true
			}
		}
		return false
	}

	membersA, isA := a.(map[string]any)
	membersB, isB := b.(map[string]any)
	if !isA || !isB {
		return c.equal(a, b)
	}

	for k, x := range membersA {
		if y, ok := membersB[k]; ok && c.equal(x, y) {
			return true
		}
	}
	return false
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
