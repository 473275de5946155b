package checklist

import (
	"testing"
)

func TestWhereAMirrorIs(t *testing.T) {
	for location, want := range map[string]bool{
		"": false, "file://" + t.TempDir(): false,
		"s3://b/p?endpoint=http://127.0.0.1:9000": false, "s3://b/p?endpoint=http://localhost": false,
		"s3://b/p?region=eu-west-1": true, "s3://b/p?endpoint=https://store.example": true,
	} {
		if got := isElsewhere(location); got != want {
			t.Errorf("%q is elsewhere: %t", location, got)
		}
	}
}
