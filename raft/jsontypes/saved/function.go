package saved

import "strings"

// Function is a named expression, which package bind inlines. It is stored as name, or database.name outside assay.
type Function struct {
	Parameters []FunctionParameter `json:"parameters"`
	Returns    string              `json:"returns,omitempty"` // a type of SQL; absent for that of the expression
	Expression string              `json:"expression"`
	Comment    string              `json:"comment,omitempty"`
}

// FunctionParameter takes a value of any type if it has none.
type FunctionParameter struct {
	Name string `json:"name"`
	Type string `json:"type,omitempty"`
}

// SplitFunctionName returns the database, which is "" for assay, and the name within it.
func SplitFunctionName(name string) (database, local string) {
	at := strings.LastIndexByte(name, '.')
	return name[:max(at, 0)], name[at+1:]
}

// Signature returns name(parameter TYPE, ...).
func (f Function) Signature(name string) string {
	return name + "(" + f.parameterList(func(name string) string { return name }) + ")"
}

func (f Function) parameterList(quote func(string) string) string {
	var list []string
	for _, p := range f.Parameters {
		list = append(list, strings.TrimSpace(quote(p.Name)+" "+p.Type))
	}
	return strings.Join(list, ", ")
}

// CreateText returns the statement that creates the function in the current database.
func (f Function) CreateText(name string) string {
	quote := func(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }
	_, local := SplitFunctionName(name)
	text := "CREATE FUNCTION " + quote(local) + "(" + f.parameterList(quote) + ")"
	if f.Returns != "" {
		text += " RETURNS " + f.Returns
	}
	if f.Comment != "" {
		text += " COMMENT '" + strings.NewReplacer(`\`, `\\`, "'", "''").Replace(f.Comment) + "'"
	}
	return text + " RETURN " + f.Expression
}
