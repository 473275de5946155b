package hunt

import (
	"context"
	"fmt"

	"github.com/assaydb/assay/storage/batch"
)

// releaseKeys turn the columns of a labQuery into bands that are wide enough to be shown, and still have signs, further
// digits, durations and the repeated hour. A release takes no collation.
var releaseKeys = map[string]string{
	"result": "result, result__comparator",
	"rate":   "FLOOR(rate * 20000) / 700000 AS rate",
	"waited": "SEC_TO_TIME(HOUR(waited) DIV 30 * 18000) AS waited",
	"due":    "DATE_TRUNC('hour', due) AS due",
}

// compareReleases takes each stored row of an ungrouped labQuery for a patient, and releases their counts.
func (s *storer) compareReleases(ctx context.Context, fields []batch.Field) (difference string, err error) {
	if fields[0].Name != "id" || fields[len(fields)-1].Name != lawColumn {
		return "", nil
	}
	_, err = s.run(ctx, "ALTER TABLE created SET SUBJECT (id)")
	for _, f := range fields {
		if keys := releaseKeys[f.Name]; keys != "" && err == nil && difference == "" {
			difference, err = s.compareRelease(ctx, keys)
		}
	}
	return difference, err
}

// compareRelease compares a release with a view that spells out its rule.
func (s *storer) compareRelease(ctx context.Context, keys string) (difference string, _ error) {
	const cells = "SELECT %s, %s AS patients FROM created GROUP BY ALL"
	rounded := fmt.Sprintf(cells, keys, "(COUNT(*) + 2) DIV 5 * 5") + " HAVING COUNT(*) > 7"
	exact := fmt.Sprintf(cells, keys, "COUNT(DISTINCT id)")
	ways := []storing{
		{"ruled", "VIEW", []string{"CREATE VIEW ruled AS " + rounded}},
		{"released", "RELEASE", []string{"CREATE RELEASE released RULE ROUNDED AS " + exact}},
	}
	defer s.dropAll(ctx, ways)
	for _, way := range ways {
		if _, err := s.run(ctx, way.statements[0]); err != nil {
			return "", err
		}
	}

	released, err := s.run(ctx, "SELECT * FROM released LIMIT 0")
	if err != nil {
		return "", err
	}
	return s.askAll(ctx, released.fields, ways)
}
