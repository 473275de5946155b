package receipt

import "time"

// Question asks whether a new header is read rightly. Until somebody answers, the file is kept as a held delivery
// without rows.
type Question struct {
	Doubts   []string  `json:"doubts"`             // why it is asked, in sentences
	Examples []string  `json:"examples,omitempty"` // a few results in words
	Headings []Heading `json:"headings"`
	Open     []string  `json:"open,omitempty"` // the roles for which an answer must name a heading
	Columns  string    `json:"columns"`        // the reading, as a value of columns=
	Expires  time.Time `json:"expires,omitzero"`
}

// Heading is what becomes of one column of the file.
type Heading struct {
	Heading string   `json:"heading"`
	Column  string   `json:"column,omitempty"` // of the table; empty if it is left out, or is a test
	Test    string   `json:"test,omitempty"`   // the code of its results
	Unit    string   `json:"unit,omitempty"`   // of that test
	Beside  bool     `json:"beside,omitempty"` // it has the unit or a limit of a test
	Guess   bool     `json:"guess,omitempty"`
	Cells   []string `json:"cells,omitempty"` // some of its values
}

// WithoutCells returns the question as it is stored. Its examples come from the kept file whenever it is shown, so an
// erasure has only that file to clear.
func (q Question) WithoutCells() *Question {
	q.Examples, q.Headings = nil, append([]Heading{}, q.Headings...)
	for i := range q.Headings {
		q.Headings[i].Cells = nil
	}
	return &q
}
