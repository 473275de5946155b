package scatter

import (
	"sync"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// bufferRegistry holds this node's exchange buffers by ID.
type bufferRegistry struct {
	mu   sync.Mutex
	byID map[schema.ID]*exchangeBuffer
}

func (o *bufferRegistry) register(id schema.ID, out *exchangeBuffer) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.byID[id] = out
}

func (o *bufferRegistry) unregister(id schema.ID) {
	o.mu.Lock()
	defer o.mu.Unlock()
	delete(o.byID, id)
}

// isReadable reports whether a buffer is here and, as far as is known, can be read.
func (o *bufferRegistry) isReadable(id schema.ID) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.byID[id] != nil && !o.byID[id].readFailed.Load()
}

func (o *bufferRegistry) newCursor(k *fragment.BufferRef) (*bufferCursor, error) {
	o.mu.Lock()
	out := o.byID[k.ID]
	o.mu.Unlock()
	if out == nil {
		return nil, errs.New(errs.NotFound, "rows-gone",
			"exchange buffer %s not found: the query has ended or the node restarted", k.ID)
	}
	if aside := k.First - out.partitions; aside >= 0 && aside < len(out.asides) {
		return &bufferCursor{buf: out.asides[aside], end: 1}, nil
	}
	if k.First < 0 || k.End > out.partitions || k.First > k.End {
		return nil, errs.New(errs.Invalid, "bad-parts", "partitions %d to %d of %d are out of range",
			k.First, k.End, out.partitions)
	}
	return &bufferCursor{buf: out, partition: k.First, first: k.First, end: k.End}, nil
}

func (o *bufferRegistry) openStream(k *fragment.BufferRef, fields []batch.Field) (operator.Stream, error) {
	r, err := o.newCursor(k)
	if err != nil {
		return nil, err
	}
	return &bufferStream{r, fields}, nil
}
