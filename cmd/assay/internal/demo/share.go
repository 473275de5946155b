package demo

import (
	"context"
	"fmt"
	"net/http"
	"time"
)

// share describes the table, saves a cohort, has a study of it approved, and lets the hospitals compare themselves.
func (t *Tour) share(ctx context.Context) error {
	type object = map[string]any
	cohort := object{"title": "Raised HbA1c and low hemoglobin", "criteria": []object{
		{"table": "labs", "standard": true, "tests": []string{"HBA1C"}, "at_least": 5.7, "unit": "%"},
		{"table": "labs", "standard": true, "tests": []string{"HGB"}, "below": 13, "unit": "g/dL"},
	}}
	cohort["index"] = object{"criterion": 1}
	study := object{
		"title": "Anemia and HbA1c", "strict_warnings": true,
		"purpose": "Does anemia change how well HbA1c follows glucose?", "cohort": cohort,
		"tables": []object{
			{"table": "labs", "columns": []string{"sex", "age", "collected_at", "test", "value", "unit"}},
		},
		"end": time.Now().AddDate(2, 0, 0).Format(time.DateOnly),
	}
	entry := object{"comment": "One row for each laboratory result. All are made up.", "open": true, "columns": object{
		"patient_id": "The patient's number at the hospital", "collected_at": "When the sample was taken",
	}}

	const path = "/v1/studies/anemia"
	for _, step := range []struct {
		method, path string
		body         any
	}{
		{http.MethodPut, labsPath + "/dictionary", entry},
		{http.MethodPut, "/v1/tables/tests/dictionary", object{"comment": "The names of the tests.", "open": true}},
		{http.MethodPut, "/v1/cohorts/anemia", cohort},
		{http.MethodPut, path, study},
		{http.MethodPost, path + "/approve", object{"version": 1}},
		{http.MethodPut, labsPath + "/comparison", nil},
	} {
		if err := t.Client.Call(ctx, step.method, step.path, step.body, nil); err != nil {
			return fmt.Errorf("%s %s: %w", step.method, step.path, err)
		}
	}
	return nil
}
