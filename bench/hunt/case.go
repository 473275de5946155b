package hunt

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
)

// Case reproduces a difference without the generators. TestCases replays those in testdata.
type Case struct {
	Difference string  `json:"difference"`
	SQL        string  `json:"sql"`
	Variant    Variant `json:"variant"`
	Tables     []Table `json:"tables"`
}

// attempts is how many times a case is run, because a race does not show every time.
const attempts = 4

// replay loads the tables of a case and returns the first difference.
func (c *checker) replay(ctx context.Context, k Case) (v verdict, err error) {
	if err := c.load(ctx, k.Tables); err != nil {
		return v, err
	}
	c.storing = strings.HasPrefix(k.Difference, storingRefused) || strings.HasPrefix(k.Difference, storedDiffers)
	for i := 0; i < attempts && v.fault == "" && err == nil; i++ {
		v, err = c.check(ctx, query(k.SQL), k.Variant)
	}
	return v, err
}

// write stores the case as NAME.json or, if it is too long to read anyway, as NAME.json.gz.
func (k Case) write(dir, name string) (path string, err error) {
	var plain bytes.Buffer
	encoder := json.NewEncoder(&plain)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", " ")
	if err := errors.Join(encoder.Encode(k), os.MkdirAll(dir, 0o755)); err != nil {
		return "", err
	}
	path = filepath.Join(dir, name+".json")
	if plain.Len() <= 16<<10 {
		return path, os.WriteFile(path, plain.Bytes(), 0o644)
	}

	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, err = plain.WriteTo(w)
	return path + ".gz", errors.Join(err, w.Close(), os.WriteFile(path+".gz", packed.Bytes(), 0o644))
}

func readCase(path string) (k Case, err error) {
	f, err := os.Open(path)
	if err != nil {
		return k, err
	}
	defer f.Close()

	var in io.Reader = f
	if strings.HasSuffix(path, ".gz") {
		if in, err = gzip.NewReader(f); err != nil {
			return k, err
		}
	}
	err = json.NewDecoder(in).Decode(&k)
	return k, err
}
