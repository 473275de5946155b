package receipt

import (
	"context"
	"encoding/json"
	"strings"

	"github.com/assaydb/assay/ingest/drift"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/object"
)

// cutTests divides a receipt file before its last member, File.Tests, which is most of its text. It reports false if
// the file does not end with that member as File.Encode writes it.
func cutTests(text string) (before, tests string, found bool) {
	const member, begin = `,"test_summary":`, `{"columns":{"test":`
	at := strings.Index(text, member+begin) // no string can hold this, since its quotes would be escaped
	if at < 0 {
		return "", "", false
	}
	tests, found = strings.CutSuffix(text[at+len(member):], "}\n")
	return text[:at], tests, found
}

// decodeReceipt decodes a receipt file, without the summary of its tests.
func decodeReceipt(text string) (*Receipt, error) {
	if before, _, found := cutTests(text); found {
		if r := new(Receipt); json.Unmarshal([]byte(before+"}"), r) == nil {
			return r, nil
		}
	}
	r := new(Receipt)
	return r, json.NewDecoder(strings.NewReader(text)).Decode(r)
}

// Tests returns the summary of tests in a delivery's receipt file, or nil if it has none. Unless wanted is nil, it
// may leave out the other tests.
func (rd Reader) Tests(ctx context.Context, d *catalog.Delivery, wanted map[string]bool) (*drift.Summary, error) {
	text, err := rd.readText(ctx, d)
	if err != nil {
		return nil, err
	}
	if _, tests, found := cutTests(text); found {
		if s, err := drift.ParseSummary(tests, wanted); err == nil {
			return s, nil
		}
	}

	var file struct {
		Tests *drift.Summary `json:"test_summary"`
	}
	err = json.NewDecoder(strings.NewReader(text)).Decode(&file)
	return file.Tests, err
}

func (rd Reader) readText(ctx context.Context, d *catalog.Delivery) (string, error) {
	f, err := rd.OpenFile(ctx, d, FileName)
	if err != nil {
		return "", err
	}
	defer f.Close()

	var text strings.Builder
	listed, _ := d.File(FileName)
	text.Grow(int(listed.Bytes))
	_, err = object.CopyStream(&text, f)
	return text.String(), err
}
