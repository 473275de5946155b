package sqlparse

// rewriteColumnType translates a column type from another dialect at token i: STRING, DOUBLE PRECISION or TIMESTAMP WITH TIME ZONE.
func (b *bridge) rewriteColumnType(i int) {
	before := b.typeAt(i - 2)
	if w := b.wordAt(i - 2); i < 2 || !b.isName(i-1) || before != '(' && before != ',' && w != "COLUMN" && w != "ADD" && w != "MODIFY" {
		return
	}
	switch b.words[i] {
	case "STRING":
		if b.typeAt(i+1) != '(' {
			b.replace(i, "TEXT")
		}
	case "DOUBLE":
		if b.wordAt(i+1) == "PRECISION" {
			b.drop(i+1, i+1)
		}
	case "TIMESTAMP":
		if w := b.wordAt(i + 1); (w == "WITH" || w == "WITHOUT") && b.hasWords(i+2, "TIME", "ZONE") {
			b.drop(i+1, i+3)
		}
	}
}
