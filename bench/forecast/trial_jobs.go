package forecast

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
)

// The table of the jobs has small segments, since most jobs rewrite all of it.
const jobHospitals, jobMonths = 3, 4

// jobRun loads LabBench's table, lets it go cold, and runs each job on it.
type jobRun struct {
	*testbed
	*Trial
}

func (t *jobRun) run(ctx context.Context) {
	spec := measured(t.cfg.Rows, t.cfg.Deployment.Seed)
	spec.Hospitals, spec.Months = jobHospitals, jobMonths
	t.Work, t.hasIceberg = nil, true
	t.restart(ctx, storageNodes)
	t.work(ctx, loadWork, func() { t.loadLabBench(ctx, spec, nil) })
	size := t.sizeOf(ctx, labBenchTable)
	t.Rows, t.Segments, t.Bytes = int64(size.Rows), int64(size.Segments), int64(size.Bytes)

	t.makeCold(ctx, labBenchTable)
	t.sql(ctx, "SET assay_disable = 'page_cache'")
	t.maintain(ctx)
}

func (t *jobRun) work(ctx context.Context, name string, run func()) {
	t.cfg.Say("trial: %s", name)
	t.Work = append(t.Work, Comparison{Name: name, Measured: t.measureWork(ctx, run)})
}

func (t *jobRun) maintain(ctx context.Context) {
	statement := func(name, text string) { t.work(ctx, name, func() { t.sql(ctx, text) }) }
	command := func(name string, args ...string) { t.work(ctx, name, func() { t.command(ctx, args...) }) }

	patients := strings.Fields(t.sql(ctx, fmt.Sprint("SELECT patient_id FROM labs WHERE hospital_id = 'H0001' ",
		"GROUP BY 1 ORDER BY COUNT(*) DESC, 1 LIMIT ", cohortSize)))
	if len(patients) == 0 {
		t.err = cmp.Or(t.err, errors.New("the table has no patients"))
		return
	}
	one := " WHERE patient_id = '" + patients[0] + "'"
	command(verifyWork, "verify", "--wait")
	t.sql(ctx, "ALTER TABLE labs SET SUBJECT (patient_id)")
	command(filterWork, "table", "filter-subjects", "labs", "--wait")
	statement(cohortWork, "SELECT AVG(value) FROM labs WHERE patient_id IN ('"+strings.Join(patients, "','")+"')")
	first := t.sql(ctx, "SELECT MIN(_segment) FROM labs"+one)
	statement(updateWork, "UPDATE labs SET value = 1"+one+" AND _segment = '"+first+"'")
	command(eraseWork, "erase", patients[0], "--yes")
	statement(refreshWork, "CREATE MATERIALIZED VIEW monthly AS "+
		"SELECT _period, test_code, AVG(value) AS mean FROM labs GROUP BY 1, 2")
	t.sql(ctx, "DROP MATERIALIZED VIEW monthly")
	t.settle(ctx)
	statement(copyWork, "CREATE TABLE copied AS SELECT * FROM labs")
	command(retypeWork, "table", "retype", "labs", "value", "DECIMAL(18,6)", "--job")
	statement(renameWork, "RENAME TABLE labs TO results")
	statement(icebergWork, "ALTER TABLE results DROP COLUMN unit")
}
