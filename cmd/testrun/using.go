package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// testsUsing returns the tests of the module whose source matches a pattern, each as "PACKAGE TEST".
func testsUsing(pattern string) (map[string]bool, error) {
	wanted, err := regexp.Compile(pattern)
	if err != nil {
		return nil, err
	}
	list := exec.Command("go", "list", "-find", "-f", "{{.ImportPath}}", "./...")
	list.Stderr = os.Stderr
	packages, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("list packages: %w", err)
	}

	tests := map[string]bool{}
	for path := range strings.FieldsSeq(string(packages)) {
		dir := filepath.Clean(strings.TrimPrefix(path+"/", module))
		names, err := testsUsingIn(dir, wanted)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			tests[dir+" "+name] = true
		}
	}
	if len(tests) == 0 {
		return nil, fmt.Errorf("no test uses %q", pattern)
	}
	return tests, nil
}

// testsUsingIn returns the tests in dir whose source matches, or that reach a matching function of the test files.
// Calls of methods are not followed, because that needs type checking.
func testsUsingIn(dir string, wanted *regexp.Regexp) ([]string, error) {
	files, err := filepath.Glob(filepath.Join(dir, "*_test.go"))
	if err != nil {
		return nil, err
	}
	var found []string
	callers := map[string][]string{}
	for _, path := range files {
		source, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, source, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}

		for _, decl := range file.Decls {
			f, ok := decl.(*ast.FuncDecl)
			if !ok || f.Recv != nil {
				continue
			}
			if wanted.Match(source[f.Pos()-file.FileStart : f.End()-file.FileStart]) {
				found = append(found, f.Name.Name)
			}
			for _, callee := range callees(f) {
				callers[callee] = append(callers[callee], f.Name.Name)
			}
		}
	}

	for i := 0; i < len(found); i++ { // found grows meanwhile
		for _, caller := range callers[found[i]] {
			if !slices.Contains(found, caller) {
				found = append(found, caller)
			}
		}
	}
	return slices.DeleteFunc(found, func(name string) bool { return !strings.HasPrefix(name, "Test") }), nil
}

// callees returns the functions of its own package that f calls.
func callees(f *ast.FuncDecl) (names []string) {
	for node := range ast.Preorder(f) {
		if call, ok := node.(*ast.CallExpr); ok {
			if name, ok := call.Fun.(*ast.Ident); ok {
				names = append(names, name.Name)
			}
		}
	}
	return names
}
