package infile

import (
	"errors"
	"io"
	"strconv"

	"github.com/assaydb/assay/storage/errs"
)

// sizeOption declares the size of the file. A client that cannot read all of it still sends the normal end mark.
const sizeOption = "bytes"

// sizedReader fails unless the file has the declared size.
type sizedReader struct {
	file     io.Reader
	declared string
	read     int64
}

func (r *sizedReader) Read(p []byte) (int, error) {
	n, err := r.file.Read(p)
	r.read += int64(n)
	if errors.Is(err, io.EOF) && strconv.FormatInt(r.read, 10) != r.declared {
		return n, errs.New(errs.Invalid, "wrong-size", "the client sent %d bytes, but @bytes is %s", r.read, r.declared)
	}
	return n, err
}
