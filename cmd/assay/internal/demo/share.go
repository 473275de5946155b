package demo

import (
	"context"
	"fmt"
	"net/http"
	"time"
)

// share describes the table, saves a cohort, has a study of it approved, and lets the hospitals compare themselves.
// It lets the analysts in, and leaves a second study for the steward to decide.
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
	study["ethics_approval"] = "Alder Valley Ethics Committee, no. 117"
	application := object{
		"title":   "Kidneys and age",
		"purpose": "How does creatinine change with age?", "end": study["end"],
		"tables": []object{{"table": "labs", "columns": []string{"sex", "age", "value"}}},
	}
	grant := object{"grantee": "analyst", "right": "select", "table": "labs"}
	names := func(to string) object { return object{"grantee": to, "right": "select", "table": "tests"} }
	ownRows := func(right string) object {
		return object{"grantee": "hospital", "right": right, "table": "labs", "own_sources": true}
	}
	testsEntry := object{"comment": "The names of the tests.", "open": true}
	entry := object{"comment": "One row for each laboratory result. All are made up.", "open": true, "columns": object{
		"patient_id": "The patient's number at the hospital", "collected_at": "When the sample was taken",
	}}

	const path = "/v1/studies/anemia"
	for _, step := range []struct {
		user, method, path string
		body               any
	}{
		{administrator, http.MethodPost, "/v1/grants", grant},
		{administrator, http.MethodPost, "/v1/grants", names("analyst")},
		{administrator, http.MethodPost, "/v1/grants", names(researcher)},
		{administrator, http.MethodPost, "/v1/grants", ownRows("select")},
		{administrator, http.MethodPost, "/v1/grants", ownRows("load")},
		{steward, http.MethodPut, labsPath + "/dictionary", entry},
		{steward, http.MethodPut, "/v1/tables/tests/dictionary", testsEntry},
		{researcher, http.MethodPut, "/v1/cohorts/anemia", cohort},
		{researcher, http.MethodPut, "/v1/cohorts/anemia/shares/analyst", nil},
		{researcher, http.MethodPut, "/v1/cohorts/anemia/shares/steward", nil},
		{researcher, http.MethodPut, path, study},
		{researcher, http.MethodPut, "/v1/studies/kidneys", application},
		{steward, http.MethodPost, path + "/approve", object{"version": 1}},
		{steward, http.MethodPut, labsPath + "/comparison", nil},
	} {
		if err := t.callAs(ctx, step.user, step.method, step.path, step.body); err != nil {
			return fmt.Errorf("%s %s: %w", step.method, step.path, err)
		}
	}
	return nil
}
