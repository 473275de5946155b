package aggregate

import (
	"bytes"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// count implements COUNT(*) and COUNT(x, ...), which counts the rows without a NULL argument.
type count struct {
	n             []int64
	valid, ofRuns []byte // scratch
	states        accum.Loader[int64]
}

func newCount(Spec) (accum.State, []schema.Type) { return &count{}, []schema.Type{schema.TypeInt64} }

func (c *count) Grow(n int)   { c.n = accum.Grow(c.n, n) }
func (c *count) Bytes() int64 { return int64(8*cap(c.n)+cap(c.valid)+cap(c.ofRuns)) + c.states.Bytes() }

func (c *count) Update(r *accum.Rows, args []*batch.Vector) error {
	for _, v := range args {
		if v.HasNulls() {
			c.updateNullable(r, args)
			return nil
		}
	}

	if r.Groups != nil {
		groups := r.Groups[:r.Len]
		for _, g := range groups[scatterOnes(c.n, groups):] {
			c.n[g]++
		}
		return nil
	}

	var one [1]accum.Run
	from := int32(0)
	for _, run := range r.AsRuns(&one) {
		c.n[run.Group] += int64(run.End - from)
		from = run.End
	}
	return nil
}

// updateNullable adds validity bytes where it can, so that NULLs cost no branch.
func (c *count) updateNullable(r *accum.Rows, args []*batch.Vector) {
	if len(args) == 1 && (args[0].Enc == batch.Flat || args[0].Enc == batch.Dict) {
		c.addValidity(r, args[0].Valid)
		return
	}
	if v := args[0]; len(args) == 1 && v.Enc == batch.Runs {
		c.ofRuns = accum.Resize(c.ofRuns, v.Len)
		from := int32(0)
		for run, end := range v.Ends {
			kernel.Fill(c.ofRuns[from:end], v.Valid[run])
			from = end
		}
		c.addValidity(r, c.ofRuns)
		return
	}
	if slices.ContainsFunc(args, (*batch.Vector).AllNull) {
		return
	}
	r.Each(nil, func(row int, g int32) {
		for _, v := range args {
			if v.IsNull(row) {
				return
			}
		}
		c.n[g]++
	})
}

func (c *count) addValidity(r *accum.Rows, valid []byte) {
	wayCountValidity.Hit()
	if r.Sel != nil {
		c.valid = accum.Resize(c.valid, r.Len)
		batch.Take(c.valid, valid, r.Sel[:r.Len])
		valid = c.valid
	}
	if r.Groups != nil {
		counts, groups := c.n, r.Groups[:r.Len]
		for k, bit := range valid[:len(groups)] {
			counts[groups[k]] += int64(bit)
		}
		return
	}

	var one [1]accum.Run
	from := int32(0)
	for _, run := range r.AsRuns(&one) {
		c.n[run.Group] += int64(bytes.Count(valid[from:run.End], []byte{1}))
		from = run.End
	}
}

func (c *count) Merge(r *accum.Rows, state []*batch.Vector) error {
	c.states.Payload = accum.Int64s
	f, run := c.states.Load(r, state[0]), 0
	rows := accum.Rows{Groups: f.Groups, Runs: f.Runs}
	for i, n := range f.Values {
		c.n[rows.Group(i, &run)] += n
	}
	return nil
}

func (c *count) Absorb(other accum.State, from, to []int32) error {
	o := other.(*count)
	for i, g := range from {
		c.n[to[i]] += o.n[g]
	}
	return nil
}

func (c *count) AppendState(out []*batch.Builder, groups []int32) {
	for _, g := range groups {
		out[0].Int64(c.n[g])
	}
}

func (c *count) Result(out *batch.Builder, groups []int32) error {
	for _, g := range groups {
		out.Int64(c.n[g])
	}
	return nil
}
