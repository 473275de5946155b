package server

import (
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/report"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/blueprint"
	"github.com/assaydb/assay/ingest/queue"
	"github.com/assaydb/assay/raft/platform"
	"github.com/assaydb/assay/storage/errs"
)

// sampleHandlers makes the recommended table from a sample file, as assay table create --from does.
type sampleHandlers struct {
	tables    tableHandlers
	loads     *queue.Queue
	maxUpload int64
}

// sampleResponse says what was made of a sample.
type sampleResponse struct {
	Table     *api.Table           `json:"table,omitempty"` // absent in a dry run
	Blueprint *blueprint.Blueprint `json:"blueprint"`
	Reading   *blueprint.Reading   `json:"reading"`
}

func (h sampleHandlers) routes() (routes []route) {
	params := []string{
		"layout", "key", "keep", "omit", "withdrawn_when", "time_zone", "unprotected",
		"shared_patient_numbers", dryRunParam,
	}
	for _, role := range blueprint.RoleNames() {
		params = append(params, roleParam(role))
	}

	for _, as := range []struct{ method, id string }{{"PUT", "putSample"}, {"POST", "postSample"}} {
		routes = append(routes, route{
			method: as.method, path: "/v1/tables/{t}/sample", handle: h.create,
			id: as.id, tag: "load",
			summary: "Create the recommended table from a sample file, whose rows are not stored",
			rule:    gate.Manages, audit: trail.Ahead,
			secret:     true,
			readable:   true,
			params:     slices.Concat(params, ingest.DialectParameters()),
			readsCells: true,
			headers:    digestHeaders,
			request:    fileRequest(),
			responses: []response{
				{201, jsonBody[sampleResponse](), "the new table, and how the sample was understood"},
				{200, jsonBody[sampleResponse](), "the proposal, with dry_run"},
			},
		})
	}
	return routes
}

// roleParam returns the parameter that chooses the column for a role, or answers the question about the layout.
func roleParam(role string) string {
	if role == "layout" {
		return role
	}
	return role + "_column"
}

func (h sampleHandlers) create(w http.ResponseWriter, r *http.Request) error {
	q, name := paramsOf(r), r.PathValue("t")
	choices, dryRun := parseChoices(q), q.flag(dryRunParam)
	if q.err != nil {
		return q.err
	}
	sample, release, err := h.readSample(w, r)
	if err != nil {
		return err
	}
	defer release()

	b, err := choices.Propose(sample)
	if err != nil {
		return err
	}
	out := sampleResponse{Blueprint: b, Reading: b.Read(sample)}
	status, planned := http.StatusOK, b.Clone() // the answer keeps the file's headings, which Resolve replaces
	if dryRun {
		if len(b.Questions) == 0 {
			err = planned.Resolve()
		}
	} else if err = refuseQuestions(b); err == nil {
		status = http.StatusCreated
		out.Table, err = h.tables.createPlanned(w, r, planned)
	}
	if err != nil {
		return err
	}

	if !report.Wanted(r) {
		return writeJSON(w, status, out)
	}
	settings, err := platform.Of(h.tables.catalog.Snapshot())
	if err != nil {
		return err
	}
	text := report.Blueprint(b)
	for _, question := range b.Questions {
		text += "question: " + describeQuestion(question) + "\n"
	}
	return report.Write(w, status, text+report.Created(name, b, settings.TimeZone, dryRun))
}

func listParam(q *urlParams, name string) []string {
	return strings.FieldsFunc(q.text(name), func(r rune) bool { return r == ',' })
}

// parseRoleChoices reads what the caller has decided about a header. An empty role says that no column has it.
func parseRoleChoices(q *urlParams) blueprint.Choices {
	c := blueprint.Choices{Roles: map[string]string{}, Layout: q.text("layout"), Omit: listParam(q, "omit")}
	for _, role := range blueprint.RoleNames() {
		if q.values.Has(roleParam(role)) {
			c.Roles[role] = q.text(roleParam(role))
		}
	}
	return c
}

// parseChoices reads what the caller has decided about a sample.
func parseChoices(q *urlParams) blueprint.Choices {
	c := parseRoleChoices(q)
	c.Keep = listParam(q, "keep")
	c.Unprotected, c.SharedNumbers = q.flag("unprotected"), q.flag("shared_patient_numbers")
	if q.values.Has("key") {
		c.Key = new(listParam(q, "key"))
	}
	if q.values.Has("withdrawn_when") {
		c.WithdrawnWhen = new(q.text("withdrawn_when"))
	}
	if q.values.Has("time_zone") {
		c.TimeZone = new(q.text("time_zone"))
	}
	return c
}

// refuseQuestions stops a proposal that rests on a guess. A wrong patient's column would leave the right one readable.
func refuseQuestions(b *blueprint.Blueprint) error {
	var open []string
	for _, q := range b.Questions {
		open = append(open, describeQuestion(q))
	}
	switch {
	case len(open) > 0:
		return errs.New(errs.Meaning, "sample-unclear", "nothing was created, because the sample is unclear:\n%s",
			strings.Join(open, "\n")).
			WithHint("add the answer to the URL; an empty value says that there is no such column, and a table that " +
				"is not about patients needs unprotected=1")
	case b.Patient == "" && !b.Unprotected:
		return errs.New(errs.Meaning, "no-patient-column", "no column looks like the patient's number").
			WithHint("name it with patient_column=, or add unprotected=1 if the table is not about patients")
	}
	return nil
}

func describeQuestion(q blueprint.Question) string {
	return q.Text + " Answer with " + roleParam(q.Role) + "=" + strings.Join(q.Choices, " or ")
}

// readSample examines the beginning of the request's file. The sample is held in memory, and so counts as a load until
// the caller releases it.
func (h sampleHandlers) readSample(
	w http.ResponseWriter, r *http.Request,
) (_ *ingest.Sniffed, release func(), err error) {
	q := paramsOf(r)
	if q.text("format") == "table" { // of the answer, not of the file
		q.values.Del("format")
	}
	opts, err := ingest.ParseOptions(q.text)
	if err != nil {
		return nil, nil, err
	}
	body, err := receiveFile(w, r, h.loads, h.maxUpload)
	if err != nil {
		return nil, nil, err
	}
	defer func() {
		if err != nil {
			body.Close()
		}
	}()

	file, contentType := io.Reader(body), r.Header.Get("Content-Type")
	if isMultipart(r) {
		if file, contentType, err = onlyFileOf(r, body); err != nil {
			return nil, nil, err
		}
	}
	if err := declareType(&opts, contentType); err != nil {
		return nil, nil, err
	}
	opts.DetectPreset = true
	sample, err := ingest.Preview(r.Context(), file, true, blueprint.SampleBytes, opts)
	if err == nil {
		_, err = io.Copy(io.Discard, file) // a digest and a form are checked at their end
	}
	return sample, func() { body.Close() }, err
}

// onlyFileOf returns the file of a form that has nothing else.
func onlyFileOf(r *http.Request, body io.Reader) (file io.Reader, contentType string, _ error) {
	form, err := newUploadForm(r, body, paramsOf(r))
	if err != nil {
		return nil, "", err
	}
	refusal := errs.New(errs.Invalid, "bad-form", "the form must have one sample file, and no fields").
		WithHint("put options into the URL")
	if len(form.pending) > 0 {
		return nil, "", refusal
	}
	part, _ := form.nextFile()
	return readerFunc(func(p []byte) (int, error) {
		n, err := part.Read(p)
		if errors.Is(err, io.EOF) && form.next != nil {
			err = refusal
		}
		return n, err
	}), part.Header.Get("Content-Type"), nil
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(p []byte) (int, error) { return f(p) }
