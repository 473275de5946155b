package aggregate

import (
	"bytes"
	"cmp"
	"math"
	"slices"
	"unsafe"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/sortkey"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

// MaxConcatBytes limits the result of GROUP_CONCAT. Exceeding it fails the query, since MySQL's silent truncation is a
// wrong result.
const MaxConcatBytes = 1 << 20

// concat implements GROUP_CONCAT. It stores each row's normalized sort key and text. Ties, or all rows without ORDER
// BY, are ordered by text, so that the result does not depend on arrival order.
type concat struct {
	spec      Spec
	values    int
	groups    []concatGroup
	heapBytes int64
	key       []byte
	text      []byte
	filter    accum.CodeFilter
}

// concatGroup holds the texts of one group and their total size, including separators.
type concatGroup struct {
	items     []concatItem
	size      int
	positions map[string]int // of the items by text, in a large DISTINCT group; built on demand
}

const (
	// scannedItems is the size up to which a DISTINCT group is searched without a map.
	scannedItems = 8
	// positionBytes is the approximate memory of a map entry.
	positionBytes = 48
)

type concatItem struct{ key, text []byte }

func (i *concatItem) wire(w *wire.Codec) {
	w.Bytes(&i.key)
	w.Bytes(&i.text)
}

func newConcat(s Spec) (accum.State, []schema.Type) {
	return &concat{spec: s, values: len(s.Args) - len(s.Order)}, []schema.Type{schema.TypeBinary}
}

func (c *concat) Grow(n int)   { c.groups = accum.Grow(c.groups, n) }
func (c *concat) Bytes() int64 { return int64(40*cap(c.groups)) + c.heapBytes + c.filter.Bytes() }

func (c *concat) Update(r *accum.Rows, args []*batch.Vector) error {
	if c.spec.Distinct && !slices.ContainsFunc(args, func(v *batch.Vector) bool { return v != args[0] }) {
		r = c.filter.Unseen(r, args[0], len(c.groups))
	}

	var err error
	r.Each(nil, func(row int, g int32) {
		if err != nil {
			return
		}

		c.key, c.text = c.key[:0], c.text[:0]
		for _, v := range args[:c.values] {
			if v.IsNull(row) {
				return
			}
			c.text = append(c.text, v.Bytes(row)...)
		}

		for i, v := range args[c.values:] {
			c.key = sortkey.Append(c.key, v, row, c.spec.Order[i])
		}
		err = c.push(g, c.key, c.text)
	})
	return err
}

// find returns the item of a DISTINCT group that has a text, or nil.
func (c *concat) find(group *concatGroup, text []byte) *concatItem {
	if len(group.items) <= scannedItems {
		for i := range group.items {
			if bytes.Equal(group.items[i].text, text) {
				return &group.items[i]
			}
		}
		return nil
	}

	if group.positions == nil {
		group.positions = map[string]int{}
	}
	for i := len(group.positions); i < len(group.items); i++ {
		known := group.items[i].text
		group.positions[unsafe.String(unsafe.SliceData(known), len(known))] = i // texts never change
		c.heapBytes += positionBytes
	}
	if i, ok := group.positions[string(text)]; ok {
		return &group.items[i]
	}
	return nil
}

// push adds an item. With DISTINCT, a text keeps the lowest of its keys.
func (c *concat) push(g int32, key, text []byte) error {
	group := &c.groups[g]
	if c.spec.Distinct {
		if known := c.find(group, text); known != nil {
			if bytes.Compare(key, known.key) < 0 {
				c.heapBytes += int64(max(len(key)-cap(known.key), 0))
				known.key = append(known.key[:0], key...)
			}
			return nil
		}
	}

	b := make([]byte, len(key)+len(text))
	copy(b, key)
	copy(b[len(key):], text)
	old := cap(group.items)
	group.items = append(group.items, concatItem{key: b[:len(key):len(key)], text: b[len(key):]})
	c.heapBytes += int64(len(b)) + int64(48*(cap(group.items)-old))
	if group.size += len(text) + len(c.separator()); group.size <= 2*MaxConcatBytes {
		return nil
	}
	return c.compact(group)
}

func (c *concat) separator() string { return c.spec.Params[len(c.spec.Params)-1].S }

// limit returns the range of items that LIMIT keeps. Its count and offset precede the separator among the parameters,
// so that a node that does not know them refuses the plan.
func (c *concat) limit() (from, to int) {
	if p := c.spec.Params; len(p) == 3 {
		return int(p[1].I), int(p[0].I + p[1].I)
	}
	return 0, math.MaxInt
}

// compact applies LIMIT to an oversized group, and fails if it is still too long.
func (c *concat) compact(group *concatGroup) error {
	was, now := group.items, concatGroup{items: c.sorted(group)}
	for _, it := range now.items {
		now.size += len(it.text) + len(c.separator())
	}
	if now.size-len(c.separator()) > MaxConcatBytes {
		return concatTooLong()
	}
	c.heapBytes += itemBytes(now.items) - itemBytes(was)
	*group = now
	return nil
}

func itemBytes(items []concatItem) int64 {
	n := 48 * cap(items)
	for _, it := range items {
		n += len(it.key) + len(it.text)
	}
	return int64(n)
}

func concatTooLong() error {
	return errs.New(errs.Limit, "result-too-long", "a GROUP_CONCAT is longer than %d bytes", MaxConcatBytes).
		WithHint("group by more columns, or concatenate fewer rows")
}

func (i concatItem) compare(j concatItem) int {
	return cmp.Or(bytes.Compare(i.key, j.key), bytes.Compare(i.text, j.text))
}

// sorted returns the group's items in order, up to the end of LIMIT.
func (c *concat) sorted(group *concatGroup) []concatItem {
	c.heapBytes -= int64(positionBytes * len(group.positions))
	group.positions = nil
	slices.SortFunc(group.items, concatItem.compare)
	if _, end := c.limit(); end < len(group.items) {
		return slices.Clone(group.items[:end])
	}
	return group.items
}

func (c *concat) Absorb(other accum.State, from, to []int32) error {
	o := other.(*concat)
	for i, g := range from {
		for _, it := range o.groups[g].items {
			if err := c.push(to[i], it.key, it.text); err != nil {
				return err
			}
		}
	}
	return nil
}

// AppendState writes version and, in order, each item's key and text with their lengths.
func (c *concat) AppendState(out []*batch.Builder, groups []int32) {
	for _, g := range groups {
		w := wire.NewWriter([]byte{accum.StateVersion})
		for _, it := range c.sorted(&c.groups[g]) {
			it.wire(w)
		}
		out[0].Bytes(w.Output())
	}
}

func (c *concat) Merge(r *accum.Rows, state []*batch.Vector) error {
	var err error
	r.Each(state[0], func(row int, g int32) {
		b := state[0].Bytes(row)
		if err != nil {
			return
		}
		if len(b) == 0 || b[0] != accum.StateVersion {
			err = accum.CorruptState("group_concat")
			return
		}

		w := wire.NewReader(b[1:])
		for w.Remaining() > 0 {
			var it concatItem
			it.wire(w)
			if w.Err() != nil {
				err = accum.CorruptState("group_concat")
				return
			}
			if err = c.push(g, it.key, it.text); err != nil {
				return
			}
		}
	})
	return err
}

func (c *concat) Result(out *batch.Builder, groups []int32) error {
	sep := c.separator()
	from, _ := c.limit()
	var buf []byte
	for _, g := range groups {
		items := c.sorted(&c.groups[g])
		if len(items) <= from {
			out.Null()
			continue
		}

		buf = buf[:0]
		for i, it := range items[from:] {
			if i > 0 {
				buf = append(buf, sep...)
			}
			if buf = append(buf, it.text...); len(buf) > MaxConcatBytes {
				return concatTooLong()
			}
		}
		out.Bytes(buf)
	}
	return nil
}
