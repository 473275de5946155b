package guard

import (
	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/naming"
	"github.com/assaydb/assay/storage/schema"
)

func (r *Resolver) asReader() naming.Reader { return naming.Reader{Snap: r.today, Rights: r.rights} }

// WithholdsQuery reports whether the query of somebody else's view or materialized view names a patient whose
// identifier the principal does not read. database is that of the tables which the query names without one.
func (r *Resolver) WithholdsQuery(view *schema.Table, query, database string) bool {
	isOwn := view.Owner != "" && view.Owner == r.rights.Principal().UserID
	return !isOwn && len(r.asReader().Patients(naming.Text{SQL: query, Database: database})) > 0
}

// WithholdsBody is WithholdsQuery for a stored function.
func (r *Resolver) WithholdsBody(f *bind.StoredFunction) bool {
	return !f.ManagedBy(r.rights) && len(r.asReader().InFunction(f.Body)) > 0
}
