package ingest

import (
	"cmp"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/loadoption"
	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// RequestParameters lists the parameters that ParseRequest reads.
func RequestParameters() []string {
	return loadoption.Names(loadoption.Delivery, loadoption.Rejects, loadoption.Columns,
		loadoption.Layout, loadoption.Cells)
}

// DialectParameters lists the RequestParameters that describe how a file is written.
func DialectParameters() []string {
	return loadoption.Names(loadoption.Layout, loadoption.Cells)
}

// ParseRequest parses upload parameters from a URL, a form, a resumable upload or an inbox. get returns "" for an
// absent parameter. The caller sets Table, Body and Encoding.
func ParseRequest(get func(name string) string) (*Request, error) {
	req := &Request{Source: get("source"), Period: get("period"), FileName: get("filename"), Template: get("template")}
	req.params = map[string]string{}
	for _, name := range RequestParameters() {
		if value := get(name); value != "" {
			req.params[name] = value
		}
	}

	err := cmp.Or(parseFlag(get, "force", &req.Force), parseFlag(get, "dry_run", &req.Rehearse),
		parseFlag(get, "reference", &req.Reference), parseFlag(get, "spool", &req.Spool),
		parseFlag(get, "remember", &req.Remember))
	if err != nil {
		return nil, err
	}
	if text := get("amends"); text != "" {
		if req.Amends, err = schema.ParseID(text); err != nil {
			return nil, err
		}
	}

	if req.Options, err = ParseOptions(get); err != nil {
		return nil, err
	}
	if req.Mode, err = ParseMode(get("mode")); err != nil {
		return nil, err
	}
	req.Ack, err = parseAck(get("ack"))
	return req, err
}

func parseFlag(get func(name string) string, name string, flag *bool) error {
	value := get(name)
	*flag = value == "1" || value == "true"
	if !*flag && value != "" && value != "0" && value != "false" {
		return errs.New(errs.Invalid, "bad-parameter", "%s=%q is not 1 or 0", name, value)
	}
	return nil
}

// ParseRetypeRequest parses the parameters of a retype. The caller sets Table and By.
func ParseRetypeRequest(get func(name string) string) (req *rewrite.RetypeRequest, err error) {
	req = &rewrite.RetypeRequest{Column: get("column"), Options: dialect.ParseOptions(get)}
	if req.Column == "" || get("type") == "" {
		return nil, errs.New(errs.Invalid, "bad-parameter", "column and type are required")
	}
	if req.Type, err = schema.ParseType(get("type")); err != nil {
		return nil, err
	}
	return req, cmp.Or(parseFlag(get, "force", &req.Force), parseFlag(get, "dry_run", &req.Rehearse),
		parseFlag(get, "job", &req.Job), req.Options.Validate())
}
