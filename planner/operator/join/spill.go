package join

import (
	"context"
	"fmt"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/spill"
	"github.com/assaydb/assay/storage/batch"
)

// maxSpillDepth bounds the repartitioning of a partition that is still too large.
const maxSpillDepth = 4

func (j *hashJoin) newSpill(level int) (*joinSpill, error) {
	s := &joinSpill{level: level}
	for p := range 2 * spill.Fanout {
		side := "build"
		if p >= spill.Fanout {
			side = "probe"
		}

		f, err := j.rt.Spill.Create(fmt.Sprintf("join-%s-%d-%d", side, level, p%spill.Fanout))
		if err != nil {
			return nil, err
		}
		if p < spill.Fanout {
			s.build = append(s.build, f)
		} else {
			s.probe = append(s.probe, f)
		}
	}
	j.stats.SpilledFiles.Add(2 * spill.Fanout)
	return s, nil
}

// partitionOf uses hash bits that neither the table's slots nor any other level uses.
func partitionOf(h uint64, level int) int {
	return int(h >> (64 - spill.FanoutBits*uint(level+1)) & (spill.Fanout - 1))
}

// writePartitions appends the listed rows of b (nil means all) to the files of their partitions.
func (j *hashJoin) writePartitions(
	b *batch.Batch, rows []int32, hashes []uint64, level int, files []*spill.File, buf *spill.Buffer,
) error {
	if err := j.rt.Err(); err != nil {
		return err
	}
	if rows == nil {
		rows = operator.AllRows(b.Len)
	}

	parts := make([][]int32, spill.Fanout)
	for _, r := range rows {
		p := partitionOf(hashes[r], level)
		parts[p] = append(parts[p], r)
	}

	for p, list := range parts {
		if len(list) == 0 {
			continue
		}
		n, err := files[p].Write((&batch.Batch{Cols: b.Cols, Len: b.Len, Sel: list}).Compact(), buf)
		if err != nil {
			return err
		}
		j.stats.SpilledBytes.Add(n)
	}
	return nil
}

// spillProbe partitions probe rows. It includes rows with a NULL key, since an outer join emits them.
func (j *hashJoin) spillProbe(ctx context.Context, in operator.Operator, keys *keyEvaluator, s *joinSpill) error {
	var buf spill.Buffer
	for {
		b, err := in.Next(ctx)
		if b == nil || err != nil {
			return err
		}
		if err := keys.eval(b); err != nil {
			return err
		}
		if err := j.writePartitions(b, b.Sel, keys.hash(b.Len, b.Sel), s.level, s.probe, &buf); err != nil {
			return err
		}
	}
}
