package saved

import "testing"

func TestFunctionAsText(t *testing.T) {
	f := Function{
		Parameters: []FunctionParameter{{Name: "x", Type: "INT"}, {Name: "a`b"}},
		Returns:    "INT", Expression: "x + 1", Comment: `it's \`,
	}
	if got := f.Signature("lab.next"); got != "lab.next(x INT, a`b)" {
		t.Error(got)
	}
	want := "CREATE FUNCTION `next`(`x` INT, `a``b`) RETURNS INT " + `COMMENT 'it''s \\' RETURN x + 1`
	if got := f.CreateText("lab.next"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
