package repair

import (
	"io"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

// reportFormat is the first byte of a report. Each release must read the previous release's format.
const reportFormat = 1

// changeSize is the encoded size of a change: a state and a key.
const changeSize = 1 + len(schema.ID{})

// code writes or reads a report.
func (r *report) code(w *wire.Codec) {
	format := byte(reportFormat)
	wire.Byte(w, &format)
	wire.Fixed64(w, &r.incarnation)
	wire.Fixed64(w, &r.fingerprint)
	if format != reportFormat {
		w.Fail(errs.New(errs.Unavailable, "other-version", "a report of format %d, this node knows %d",
			format, reportFormat))
	}

	wire.Uvarint(w, &r.version)
	wire.Uvarint(w, &r.index)
	wire.Varint(w, &r.free)
	r.missing.code(w)
	r.surplus.code(w)
	w.Bool(&r.full)

	for i := range wire.Slice(w, &r.changes, changeSize, wire.NoLimit) {
		c := &r.changes[i]
		wire.Enum(w, &c.state, surplus, "replica state")
		w.Raw(c.key[:])
	}
}

func (a *amount) code(w *wire.Codec) {
	wire.Varint(w, &a.files)
	wire.Varint(w, &a.bytes)
}

// append appends the encoded report to b.
func (r *report) append(b []byte) []byte {
	w := wire.NewWriter(b)
	r.code(w)
	return w.Output()
}

// readReport decodes all of body as one report.
func readReport(body io.Reader) (*report, error) {
	raw, err := io.ReadAll(body)
	if err != nil {
		return nil, reportError(err)
	}

	r := &report{}
	w := wire.NewReader(raw)
	r.code(w)
	if err := w.End(); err != nil {
		return nil, reportError(err)
	}
	return r, nil
}

// reportError classifies err as corruption unless it already has a kind, as peer and network errors do.
func reportError(err error) error {
	if errs.As(err) != nil {
		return err
	}
	return errs.New(errs.Corrupt, "bad-report", "a peer report cannot be read: %w", err)
}
