package scatter

import (
	"slices"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// While one writer is taken, the other workers must go on with writers of their own.
func TestWorkersWriteOneBufferTogether(t *testing.T) {
	const batches = 64
	buf := &exchangeBuffer{
		fields: []batch.Field{{Type: schema.TypeInt64}}, keys: []int{0}, partitions: 4,
		grant: operator.NewGrant(2 << 20), dir: t.TempDir(),
	}
	var workers errgroup.Group
	var taken *shuffleWriter
	for i := range batches {
		numbers := batch.NewBuilder(schema.TypeInt64, batch.MaxRows)
		for n := range batch.MaxRows {
			numbers.Int64(int64(i*batch.MaxRows + n))
		}
		b := &batch.Batch{Len: batch.MaxRows, Cols: []*batch.Vector{numbers.Finish()}}
		workers.Go(func() error { return buf.add(b) })
		if i == 1 && workers.Wait() == nil {
			taken = <-buf.idleWriters
		}
	}
	if err := workers.Wait(); err != nil {
		t.Fatal(err)
	}
	buf.idleWriters <- taken
	if err := buf.finish(); err != nil || buf.fileSize == 0 {
		t.Fatalf("%d bytes have spilled: %v", buf.fileSize, err)
	}

	seen, rows := make([]int, batches*batch.MaxRows), &bufferStream{&bufferCursor{buf: buf, end: 4}, buf.fields}
	err := operator.Drain(t.Context(), rows, func(b *batch.Batch) error {
		for row := range b.Len {
			seen[b.Cols[0].Int64(row)]++
		}
		return nil
	})
	if err != nil || slices.Min(seen) != 1 || slices.Max(seen) != 1 {
		t.Errorf("rows came back %d to %d times: %v", slices.Min(seen), slices.Max(seen), err)
	}
	if err := buf.release(); err != nil || buf.grant.Used() != 0 {
		t.Errorf("%d bytes are still reserved: %v", buf.grant.Used(), err)
	}
}

func TestTasksFollowTheMachine(t *testing.T) {
	got := []int{tasksPerNode(2, 3<<30), tasksPerNode(24, 24<<30), tasksPerNode(192, 8<<30)}
	if !slices.Equal(got, []int{2, 6, 8}) {
		t.Errorf("got %d", got)
	}
}
