package access

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/catalog"
)

// recordKind is the kind of the catalog records that hold the policy. Their bodies are JSON.
const recordKind = catalog.AccessKind

// collection is the decoded records of type T whose names share a prefix, such as "user/". Keys are case-insensitive.
//
// Its methods only convert values for the untyped core, because the compiler builds them again for each T in every
// package that can reach a Policy.
type collection[T any] struct{ untypedCollection }

func (c *collection[T]) load(records catalog.Records, prefix string, earlier *collection[T]) (damage error) {
	return c.decode(records, prefix, earlier.items, func() any { return new(T) })
}

func (c *collection[T]) get(key string) (*T, bool) {
	value, ok := c.items[fold(key)].value.(*T)
	return value, ok
}

// all yields the values in no order.
func (c *collection[T]) all(yield func(*T) bool) {
	for _, it := range c.items {
		if !yield(it.value.(*T)) {
			return
		}
	}
}

func (c *collection[T]) sorted() (all []*T) {
	for _, key := range c.sortedKeys() {
		all = append(all, c.items[key].value.(*T))
	}
	return all
}

func (c *collection[T]) set(key string, value *T) { c.put(key, value) }

type untypedCollection struct {
	prefix string
	items  map[string]item
	dirty  []string // keys that an Edit changed
}

type item struct {
	value any // a *T
	body  string
}

// decode reads the records, reusing the values of an earlier version where they are unchanged. It keeps what it can
// read of a damaged one: users who seemed to be gone would lose their tokens and saved queries.
func (c *untypedCollection) decode(
	records catalog.Records, prefix string, earlier map[string]item, newValue func() any,
) (damage error) {
	c.prefix, c.items = prefix, make(map[string]item, len(earlier))
	for name, body := range records.Prefix(prefix) {
		key := strings.TrimPrefix(name, prefix)
		it := earlier[key]
		if it.body != body {
			it = item{newValue(), body}
			if err := DecodeRecord(body, it.value); err != nil {
				damage = fmt.Errorf("decode record %q: %w", name, err)
				it.body = "" // so that the next version does not reuse it
			}
		}
		c.items[key] = it
	}
	return damage
}

// DecodeRecord decodes the JSON of a record that grants or restricts access. A member that this release does not know
// is an error: it may be a restriction, which would be ignored now and erased by the next edit.
func DecodeRecord(body string, into any) error {
	d := json.NewDecoder(strings.NewReader(body))
	d.DisallowUnknownFields()
	if err := d.Decode(into); err != nil {
		return err
	}
	if _, err := d.Token(); err != io.EOF {
		return errors.New("there is text after the JSON value")
	}
	return nil
}

func (c *untypedCollection) sortedKeys() []string { return slices.Sorted(maps.Keys(c.items)) }

func (c *untypedCollection) put(key string, value any) {
	c.touch(key)
	c.items[fold(key)] = item{value: value}
}

func (c *untypedCollection) remove(key string) {
	c.touch(key)
	delete(c.items, fold(key))
}

// touch copies the map before the first change, because published policies share it.
func (c *untypedCollection) touch(key string) {
	if len(c.dirty) == 0 {
		c.items = maps.Clone(c.items)
	}
	c.dirty = append(c.dirty, fold(key))
}

// appendChanges adds the changed records to a command.
func (c *untypedCollection) appendChanges(cmd *catalog.WriteRecords) (err error) {
	for _, key := range union(c.dirty) {
		var body []byte
		if it, ok := c.items[key]; ok {
			if body, err = json.Marshal(it.value); err != nil {
				return err
			}
		}
		cmd.Put = append(cmd.Put, catalog.Record{Kind: recordKind, Name: c.prefix + key, Body: string(body)})
	}
	return nil
}

// DescribeRecord splits the name of a record into a noun and an object, such as "row policy" and "labs/north". The noun
// is empty for a secret, which is no rule.
func DescribeRecord(name string) (noun, object string) {
	switch noun, object, _ = strings.Cut(name, "/"); noun {
	case "rows":
		return "row policy", object
	case "secret":
		return "", object
	}
	return noun, object
}
