package bind

import (
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/batch"
)

// cteDefinition is a common table expression together with the names visible at its definition.
type cteDefinition struct {
	*sqlparse.CTE
	visible *cteDefinition
	outer   *outerQuery
	working *workingTable // set for the self-reference inside a recursive CTE
}

// workingTable is what a recursive CTE reads when it references itself: the rows of the previous iteration.
//
// A recursive CTE is executed during binding. For
//
//	WITH RECURSIVE n (x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM n WHERE x < 3)
//
// the anchor returns {1}. The recursive term is then planned and run over {1}, {2} and {3}, where it returns nothing.
// The rest of the statement sees the constant rows {1, 2, 3}.
type workingTable struct {
	columns []batch.Field
	rows    *rowBuffer
	unknown bool // the CTE is only planned

	references []logical.Node // to the rows, in the latest plan of the recursive terms
}
