package infer

// DependsOnForms reports whether some cell so far may be read otherwise once the whole file is known. t is Streamable.
func (e *Evidence) DependsOnForms(t *Target) bool {
	for i, field := range t.Fields {
		if field >= 0 && e.inference.DependsOnForm(field, t.Table.Columns[i].Type) {
			return true
		}
	}
	return false
}

// OutvotedPoints names a column to which t gives the decimal comma although it has a decimal point before a line of the
// scanner, or returns "".
func (e *Evidence) OutvotedPoints(t *Target, before int64) string {
	for i, field := range t.Fields {
		if t.Forms[i].Point != ',' || e.file.Dialect.Decimal == "," {
			continue
		}
		if line := e.inference.FirstPoint(field); line > 0 && line < e.file.BaseLine+before {
			return t.Table.Columns[i].Name
		}
	}
	return ""
}
