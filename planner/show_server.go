package planner

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/bind/function"
	"github.com/assaydb/assay/planner/guard"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// showHandler computes the results of SHOW and DESCRIBE.
type showHandler struct {
	sql       string // for error positions
	mysql     bool   // describe tables in MySQL's terms
	guard     *guard.Resolver
	snap      *catalog.Snapshot
	settings  map[string]schema.Value // session overrides
	processes func() *logical.Values
	previous  []Condition
	recent    []RecentWarning
	registry  *registry
	newBinder func() *bind.Binder
	temporary func(database, name string) *temporaryTable
	ofStudy   func(database string) []system.StudyTable
}

// showFixed handles the SHOW statements that MySQL tools send when they connect.
func (h *showHandler) showFixed(what string) *logical.Values {
	none := func(names ...string) *logical.Values { return textTable(names) }
	switch what {
	case "charset":
		return textTable([]string{"Charset", "Description", "Default collation", "Maxlen"}, system.Charsets()...)
	case "collation":
		return textTable([]string{
			"Collation", "Charset", "Id", "Default", "Compiled", "Sortlen", "Pad_attribute",
		}, system.Collations()...)
	case "engines":
		return textTable([]string{
			"Engine", "Support", "Comment", "Transactions", "XA", "Savepoints",
		}, []string{"Assay", "DEFAULT", "Immutable segments of Parquet", "NO", "NO", "NO"})
	case "privileges":
		return textTable([]string{"Privilege", "Context", "Comment"}, []string{"Select", "Tables", "To read rows"},
			[]string{"Insert", "Tables", "To add rows"}, []string{"Update", "Tables", "To change rows"},
			[]string{"Delete", "Tables", "To delete rows"})
	case "processlist":
		return h.processes()
	case "status":
		return textTable([]string{"Variable_name", "Value"},
			[]string{"Threads_running", strconv.Itoa(len(h.registry.list()))})
	case "log status":
		return none("File", "Position", "Binlog_Do_DB", "Binlog_Ignore_DB", "Executed_Gtid_Set")
	case "logs":
		return none("Log_name", "File_size", "Encrypted")
	case "replica status":
		return none("Replica_IO_State", "Source_Host", "Source_User", "Source_Port", "Seconds_Behind_Source")
	case "replicas":
		return none("Server_Id", "Host", "Port", "Source_Id", "Replica_UUID")
	case "profiles":
		return none("Query_ID", "Duration", "Query")
	case "recent":
		return showRecentWarnings(h.recent)
	case "errors":
		return showConditions(h.previous, true)
	case "plugins":
		return none("Name", "Status", "Type", "Library", "License")
	case "procedures":
		return none("Db", "Name", "Type", "Definer", "Modified", "Created", "Security_type", "Comment")
	case "triggers":
		return none("Trigger", "Event", "Table", "Statement", "Timing", "Created")
	case "events":
		return none("Db", "Name", "Definer", "Time zone", "Type", "Status")
	}
	return none("Database", "Table", "In_use", "Name_locked") // open tables
}

// showVariables lists the session's variables, or the server's own.
func (h *showHandler) showVariables(global bool) *logical.Values {
	v := textTable([]string{"Variable_name", "Value"})
	vars := system.Globals(h.settings)
	names := slices.Sorted(maps.Keys(vars)) // not every setting is a variable
	if !global {
		maps.Copy(vars, h.settings)
	}
	for _, name := range names {
		v.Rows = append(v.Rows, []schema.Value{schema.TextValue(name), schema.TextValue(vars[name].String())})
	}
	return v
}

func showFunctions() *logical.Values {
	v := textTable([]string{"Name", "Kind", "Signature", "Description", "Nulls", "Aliases"})
	for _, f := range function.All() {
		v.Rows = append(v.Rows, textTable(nil, []string{
			f.Name, f.Kind, strings.Join(f.Signatures, "; "), f.Doc, f.Nulls, strings.Join(f.Aliases, ", "),
		}).Rows...)
	}
	return v
}
