package repocheck

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"strings"
	"testing"
)

// workFolders start the goroutines of queries, loads and jobs.
var workFolders = []string{
	"planner", "ingest", "storage", "raft/pieces", "node/remote", "node/schedule", "node/erase", "node/tiering",
	"node/compact", "node/covering", "node/rollups", "node/backup", "http/server/background", "http/server/relay",
	"http/mysql",
}

// bareGoroutines names the functions whose goroutines need not recover, as "folder function", and says why.
var bareGoroutines = map[string]string{
	"storage/object/objecttest": "helps tests",
	"node/remote/remotetest":    "helps tests",

	"ingest/tempfile Close":       "closes a file",
	"ingest/inbox OpenInboxes":    "follows the catalog, and loads nothing",
	"planner/operator start":      "closes a channel once the workers, which recover, have ended",
	"node/remote enterAt":         "copies bytes from a response into a channel",
	"node/erase lead":             "cancels a context",
	"http/mysql Serve":            "accepts sockets",
	"http/mysql/protocol Watch":   "waits for a socket to close",
	"http/server/background Open": "deletes expired results",
}

// maxRecoverDepth is how many calls may lie between a goroutine's start and its use of storage/panics.
const maxRecoverDepth = 2

// findBareGoroutines returns the functions of a package that start a goroutine without storage/panics nearby. It
// follows calls by name alone, so it notices an omission, but proves nothing about what happens to the error.
func findBareGoroutines(t *testing.T, texts []string) (starters []string) {
	t.Helper()
	functions := map[string][]*ast.FuncDecl{}
	for _, text := range texts {
		file, err := parser.ParseFile(token.NewFileSet(), "", text, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, declaration := range file.Decls {
			if f, ok := declaration.(*ast.FuncDecl); ok && f.Body != nil {
				functions[f.Name.Name] = append(functions[f.Name.Name], f)
			}
		}
	}

	var recovers func(code ast.Node, starter *ast.FuncDecl, depth int) bool
	recovers = func(code ast.Node, starter *ast.FuncDecl, depth int) bool {
		for node := range ast.Preorder(code) {
			name, ok := node.(*ast.Ident)
			if !ok {
				continue
			}
			calleeRecovers := func(f *ast.FuncDecl) bool { return f != starter && recovers(f.Body, starter, depth-1) }
			if name.Name == "panics" || depth > 0 && slices.ContainsFunc(functions[name.Name], calleeRecovers) {
				return true
			}
			if closure := closureNamed(name.Name, starter); closure != nil && depth > 0 && recovers(closure, starter, depth-1) {
				return true
			}
		}
		return false
	}

	for name, declarations := range functions {
		for _, f := range declarations {
			for node := range ast.Preorder(f.Body) {
				if code := startedCode(node); code != nil && !recovers(code, f, maxRecoverDepth) {
					starters = append(starters, name)
				}
			}
		}
	}
	return starters
}

// startedCode returns what a go statement or a call of a method Go runs, or nil if the node is neither.
func startedCode(node ast.Node) ast.Node {
	switch n := node.(type) {
	case *ast.GoStmt:
		return n.Call.Fun
	case *ast.CallExpr:
		method, ok := n.Fun.(*ast.SelectorExpr)
		if ok && (method.Sel.Name == "Go" || method.Sel.Name == "TryGo") && len(n.Args) == 1 {
			return n.Args[0]
		}
	}
	return nil
}

// closureNamed returns the function literal that a function assigns to a variable, or nil.
func closureNamed(name string, in *ast.FuncDecl) *ast.FuncLit {
	for node := range ast.Preorder(in.Body) {
		if set, ok := node.(*ast.AssignStmt); ok && types.ExprString(set.Lhs[0]) == name {
			closure, _ := set.Rhs[0].(*ast.FuncLit)
			return closure
		}
	}
	return nil
}

func TestLayoutGoroutinesOfWorkRecover(t *testing.T) {
	byFolder := map[string][]string{}
	for _, s := range productSources(t) {
		isInside := func(folder string) bool { return s.dir == folder || strings.HasPrefix(s.dir, folder+"/") }
		if slices.ContainsFunc(workFolders, isInside) && bareGoroutines[s.dir] == "" {
			byFolder[s.dir] = append(byFolder[s.dir], s.text)
		}
	}

	for folder, texts := range byFolder {
		for _, function := range findBareGoroutines(t, texts) {
			if bareGoroutines[folder+" "+function] == "" {
				t.Errorf("%s: %s starts a goroutine whose panic would end the node: use storage/panics, and pass its "+
					"error to whoever waits, or add it to bareGoroutines", folder, function)
			}
		}
	}
}

// After a panic, a node's catalog may differ from the others', so it must not go on.
func TestLayoutStateMachineDoesNotRecover(t *testing.T) {
	for _, s := range productSources(t) {
		appliesCommands := s.dir == "raft/catalog" || s.dir == "raft/consensus"
		if appliesCommands && (slices.Contains(s.imports, module+"/storage/panics") || strings.Contains(s.text, "recover()")) {
			t.Errorf("%s recovers from panics", s.path)
		}
	}
}

func TestLayoutFindsBareGoroutines(t *testing.T) {
	const others = "func bare() {}; func guarded() { defer panics.Recover(nil, &err) }"
	for statement, want := range map[string]int{
		"go bare()":                               1,
		"go func() { bare() }()":                  1,
		"wg.Go(bare)":                             1,
		"g.Go(func() error { return nil })":       1,
		"work := func() {}; go work()":            1,
		"go guarded()":                            0,
		"wg.Go(func() { guarded() })":             0,
		"g.Go(panics.Guard(task))":                0,
		"work := func() { guarded() }; go work()": 0,
	} {
		if got := findBareGoroutines(t, []string{"package p; func f() {" + statement + "}; " + others}); len(got) != want {
			t.Errorf("%s: found %q", statement, got)
		}
	}
}
