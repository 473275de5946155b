package planner

import (
	"encoding/json"
	"strings"
)

// planNode is one line of EXPLAIN output with its children.
type planNode struct {
	Operator string      `json:"operator"`
	Detail   string      `json:"detail,omitempty"`
	Inputs   []*planNode `json:"inputs,omitempty"`
}

// planJSON converts indented EXPLAIN lines to a JSON tree.
func planJSON(lines []string) string {
	root := &planNode{}
	open := []*planNode{root}
	depths := []int{-1}
	for _, line := range lines {
		text := strings.TrimLeft(line, " ")
		depth := len(line) - len(text)
		for depths[len(depths)-1] >= depth {
			open, depths = open[:len(open)-1], depths[:len(depths)-1]
		}
		n := &planNode{}
		n.Operator, n.Detail, _ = strings.Cut(text, " ")
		parent := open[len(open)-1]
		parent.Inputs = append(parent.Inputs, n)
		open = append(open, n)
		depths = append(depths, depth)
	}

	out, err := json.MarshalIndent(struct {
		Plan []*planNode `json:"plan"`
	}{root.Inputs}, "", "  ")
	if err != nil {
		panic("BUG: a plan does not marshal: " + err.Error())
	}
	return string(out)
}
