package ingest

import (
	"bufio"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"io"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/rows"
	"github.com/assaydb/assay/ingest/tempfile"
	"github.com/assaydb/assay/storage/diskspace"
	"github.com/assaydb/assay/storage/errs"
)

// sharedPasses keeps what one part of a file has learned from a pass over all of it, so that the other parts need none.
// A part may read the file differently from the one before, which has created or widened the table. Each result is
// therefore kept under the dialect.File's fingerprint.
type sharedPasses struct {
	examined map[[sha256.Size]byte]*infer.Evidence

	partition     *rows.Partition // by the index of each part's first group
	partitionedAs [sha256.Size]byte
	spool         *tempfile.File
}

func (s *sharedPasses) close() {
	s.spool.Close()
	s.spool, s.partition = nil, nil
}

// examineAll is infer.Examine, which runs only once for the parts of a file.
func (ld *load) examineAll(ctx context.Context, file *dialect.File) (*infer.Evidence, error) {
	if ld.req.part == nil {
		return infer.Examine(ctx, file)
	}

	shared, key := &ld.req.part.survey.passes, file.Fingerprint()
	if shared.examined[key] == nil {
		evidence, err := infer.Examine(ctx, file)
		if err != nil {
			return nil, err
		}
		if shared.examined == nil {
			shared.examined = map[[sha256.Size]byte]*infer.Evidence{}
		}
		shared.examined[key] = evidence
	}
	return new(*shared.examined[key]), nil
}

// selectPart makes the conversion of a cut read only the cut's records. It does nothing for any other load.
func (c *conversion) selectPart(ctx context.Context) error {
	if !c.ld.req.isCut() {
		return nil
	}
	p := c.ld.req.part
	shared := &p.survey.passes
	if key := c.file.Fingerprint(); shared.partition == nil || shared.partitionedAs != key {
		shared.close()
		if err := p.survey.partition(ctx, c.ld); err != nil {
			return err
		}
		shared.partitionedAs = key
	}
	c.config.Part = shared.partition.Part(p.groups[0])
	return nil
}

// partition divides the file's records among its parts, reading them as ld does.
func (sv *survey) partition(ctx context.Context, ld *load) error {
	file, err := ld.openSpool(ctx)
	if err != nil {
		return err
	}
	defer file.Close()
	shared, cfg := &sv.passes, &ld.loader.cfg
	shared.spool = ld.writer.Sort.Shared.NewFile(cfg.TempDir)

	membership := bufio.NewReader(sv.membership.Reader())
	var group [2]byte
	partOf := func() (int, error) {
		if _, err := io.ReadFull(membership, group[:]); err != nil {
			return 0, errs.New(errs.Internal, "not-conserved", "BUG: a record has no period: %s", err.Error())
		}
		return sv.groups[binary.LittleEndian.Uint16(group[:])].part, nil
	}
	spool := reservedSpool{shared.spool, cfg.Reserve}
	shared.partition, err = rows.NewPartition(ctx, file, spool, len(sv.groups), partOf)
	return err
}

// reservedSpool is a temporary file that leaves the disk's reserve alone.
type reservedSpool struct {
	*tempfile.File
	reserve *diskspace.Reserve // may be nil
}

func (s reservedSpool) Write(p []byte) (int, error) {
	if err := s.reserve.Check(int64(len(p))); err != nil {
		return 0, err
	}
	return s.File.Write(p)
}
