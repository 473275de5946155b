package ingest

import (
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

	var err error
	if req.Force, err = parseFlag("force", get("force")); err != nil {
		return nil, err
	}
	if req.Rehearse, err = parseFlag("dry_run", get("dry_run")); err != nil {
		return nil, err
	}
	if req.Reference, err = parseFlag("reference", get("reference")); err != nil {
		return nil, err
	}
	if req.Spool, err = parseFlag("spool", get("spool")); err != nil {
		return nil, err
	}
	if req.Remember, err = parseFlag("remember", get("remember")); err != nil {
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
	req.Ack, err = ParseAck(get("ack"))
	return req, err
}

func parseFlag(name, value string) (bool, error) {
	switch value {
	case "", "0", "false":
		return false, nil
	case "1", "true":
		return true, nil
	}
	return false, errs.New(errs.Invalid, "bad-parameter", "%s=%q is not 1 or 0", name, value)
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
	if req.Force, err = parseFlag("force", get("force")); err != nil {
		return nil, err
	}

	if req.Rehearse, err = parseFlag("dry_run", get("dry_run")); err != nil {
		return nil, err
	}
	if req.Job, err = parseFlag("job", get("job")); err != nil {
		return nil, err
	}
	return req, req.Options.Validate()
}
