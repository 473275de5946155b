package saved

import (
	"regexp"
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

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

// Functions returns the store of functions.
func Functions(store *access.Store) Definitions[Function] {
	return Definitions[Function]{Kind: access.Function, Access: store}
}

// FunctionIn returns anybody's function as a snapshot has it, or nil. With an error it has at least its header.
func FunctionIn(snap *catalog.Snapshot, name string) (*Definition[Function], error) {
	record, ok := snap.Records(access.Function.RecordKind()).Get(strings.ToLower(name))
	if !ok {
		return nil, nil
	}
	d, err := Functions(nil).decode(name, record)
	return &d, err
}

// SplitFunctionName returns the database, which is "" for assay, and the name within it.
func SplitFunctionName(name string) (database, local string) {
	at := strings.LastIndexByte(name, '.')
	return name[:max(at, 0)], name[at+1:]
}

var functionName = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]{0,63}$`)

// CheckFunctionName refuses a name that a call would have to quote.
func CheckFunctionName(name string) error {
	if _, local := SplitFunctionName(name); !functionName.MatchString(local) {
		return errs.New(errs.Invalid, "bad-name", "%.70q cannot be the name of a function", local).
			WithHint("use 1 to %d letters, digits and underscores, but no digit first", maxNameBytes)
	}
	return nil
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

// CallableBy reports whether a statement may inline the function. Like a view, it is open to the readers of its whole
// database. A statement that is stored with an administrator's rights, such as a view that hides names, must not depend
// on what a lesser user can rewrite.
func (h Header) CallableBy(r *access.Rights) bool {
	p := r.Principal()
	database, _ := SplitFunctionName(h.Name)
	reads := p.Scope.IsZero() && r.CanIn(access.Select, database) == nil
	return (reads || h.UsableBy(r)) && (!p.Delegate || h.Owner.is(r) || h.onlyAdministratorsChange(r.Policy()))
}
