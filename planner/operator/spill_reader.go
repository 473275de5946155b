package operator

import (
	"context"

	"github.com/assaydb/assay/planner/operator/spill"
	"github.com/assaydb/assay/storage/batch"
)

// ReadSpill returns an Operator over the batches of a spill file.
func ReadSpill(r *spill.Reader) Operator { return spillOp{r} }

type spillOp struct{ reader *spill.Reader }

func (s spillOp) Next(context.Context) (*batch.Batch, error) { return s.reader.Next() }
