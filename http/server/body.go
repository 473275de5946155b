package server

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/storage/errs"
)

// readBody reads and decompresses a request body of at most limit bytes.
func readBody(r *http.Request, limit int64) ([]byte, error) {
	body, err := decompressBody(r, limit)
	if err != nil {
		return nil, err
	}
	return io.ReadAll(body)
}

// readJSON decodes the request body; see decodeJSON.
func readJSON(r *http.Request, into any) error {
	body, err := readBody(r, maxJSONBytes)
	if err != nil {
		return err
	}
	return decodeJSON(body, into)
}

// decodeJSON reads one JSON value strictly: unknown fields and trailing text are errors, numbers keep their digits.
func decodeJSON(text []byte, into any) error {
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	d.UseNumber()
	if err := d.Decode(into); err != nil {
		if e := errs.As(err); e != nil {
			e.Kind = errs.Meaning // well-formed but unacceptable, such as an unknown type
			return e
		}
		return errs.New(errs.Invalid, "bad-json", "the JSON body cannot be read at byte %d: %s",
			d.InputOffset(), strings.TrimPrefix(err.Error(), "json: "))
	}

	if d.More() {
		return errs.New(errs.Invalid, "bad-json", "there is text after the JSON value at byte %d", d.InputOffset())
	}
	return nil
}

func writeJSON(w http.ResponseWriter, status int, v any) error {
	body := api.MustMarshal(v)
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_, err := w.Write(append(body, '\n'))
	return err
}

// writeDone responds with 204 unless an action has failed.
func writeDone(w http.ResponseWriter, err error) error {
	if err == nil {
		w.WriteHeader(http.StatusNoContent)
	}
	return err
}
