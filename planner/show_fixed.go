package planner

import (
	"strconv"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/system"
)

// showFixed handles the SHOW statements that MySQL tools send when they connect.
func (s *execution) showFixed(what string) *logical.Values {
	none := func(names ...string) *logical.Values { return textTable(names) }
	switch what {
	case "charset":
		return textTable([]string{"Charset", "Description", "Default collation", "Maxlen"}, []string{"utf8mb4", "UTF-8 Unicode", "utf8mb4_bin", "4"})
	case "collation":
		return textTable([]string{"Collation", "Charset", "Id", "Default", "Compiled", "Sortlen", "Pad_attribute"}, []string{"utf8mb4_bin", "utf8mb4", "46", "Yes", "Yes", "1", "NO PAD"})
	case "engines":
		return textTable([]string{"Engine", "Support", "Comment", "Transactions", "XA", "Savepoints"}, []string{"Assay", "DEFAULT", "Immutable segments of Parquet", "NO", "NO", "NO"})
	case "privileges":
		return textTable([]string{"Privilege", "Context", "Comment"}, []string{"Select", "Tables", "To read rows"}, []string{"Insert", "Tables", "To add rows"}, []string{"Update", "Tables", "To change rows"}, []string{"Delete", "Tables", "To delete rows"})
	case "grants":
		return textTable([]string{"Grants for " + s.req.Principal.Name}, []string{"GRANT SELECT, INSERT, UPDATE, DELETE, CREATE, DROP, ALTER, CREATE VIEW, SHOW VIEW ON *.* TO `" + s.req.Principal.Name + "`"})
	case "processlist":
		return s.showProcesses()
	case "status":
		return textTable([]string{"Variable_name", "Value"}, []string{"Threads_running", strconv.Itoa(len(s.queries.list()))})
	case "errors":
		return none("Level", "Code", "Message")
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

// showProcesses lists the principal's own running statements on this node.
func (s *execution) showProcesses() *logical.Values {
	v := textTable([]string{"Id", "User", "Host", "db", "Command", "Time", "State", "Info"})
	for _, q := range s.queries.list() {
		if q.Principal == s.req.Principal.Name {
			seconds := strconv.Itoa(int(s.now().Sub(q.Started).Seconds()))
			v.Rows = append(v.Rows, textTable(nil, []string{q.ID.String(), q.Principal, "", system.Database, "Query", seconds, "executing", q.SQL}).Rows...)
		}
	}
	return v
}
