package server_test

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/apache/arrow/go/v17/arrow/ipc"
)

func (a response) mustMatch(t *testing.T, status int, pattern string) {
	t.Helper()
	if a.status != status || !regexp.MustCompile("(?s)"+pattern).MatchString(a.body) {
		t.Fatalf("got %d %s\nwant %d %s", a.status, a.body, status, pattern)
	}
}

func TestFormatsRanges(t *testing.T) {
	s := start(t, setup{})
	s.load(t, "t", "a,b\n1,x\n2,y\n")
	const path = "/v1/sql?format=parquet&q=SELECT+*+FROM+t+ORDER+BY+a"
	head, whole := s.send(t, "HEAD", path, ""), s.send(t, "GET", path, "")
	if head.header.Get("Content-Length") != strconv.Itoa(len(whole.body)) || whole.header.Get("Assay-Rows") != "2" {
		t.Fatalf("%v, then %d bytes", head.header, len(whole.body))
	}

	s.load(t, "other", "a,b\n1,x\n")
	if part := s.send(t, "GET", path, "", "Range", "bytes=4-"); part.status != 206 || part.body != whole.body[4:] {
		t.Fatalf("%d %q", part.status, part.body)
	}
	s.load(t, "t", "a,b\n3,z\n")
	s.send(t, "GET", path, "", "Range", "bytes=4-").mustMatch(t, 412, "result-changed")
	s.send(t, "GET", path, "", "Range", "bytes=4-", "If-Range", head.header.Get("ETag")).mustMatch(t, 200, "^PAR1")
}

func TestFormatsFeather(t *testing.T) {
	file := start(t, setup{}).send(t, "POST", "/v1/sql?format=feather", "SELECT 1 a, 9007199254740993 a").body
	r, err := ipc.NewFileReader(strings.NewReader(file))
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if rec, err := r.Read(); err != nil || rec.ColumnName(1) != "a_2" || rec.Column(1).ValueStr(0) != "9007199254740993" {
		t.Fatal(rec, err)
	}
}

func TestFormatsWorkbookNumbersIgnoreCSVConventions(t *testing.T) {
	s := start(t, setup{})
	s.send(t, "PUT", "/v1/tables/t/load?source=A&period=1", "id;v\nP1;1.000,5\nP2;2,5\n").mustMatch(t, 201, "")
	book := s.send(t, "POST", "/v1/sql?format=xlsx", "SELECT 'P3' id, 1.234 v").body

	form := "--X\r\nContent-Disposition: form-data; name=f; filename=a.xlsx\r\n\r\n" + book + "\r\n--X--\r\n"
	s.send(t, "POST", "/v1/tables/t/load?source=A&period=2", form, "Content-Type", "multipart/form-data; boundary=X").
		mustMatch(t, 201, `"sheet":"Result"`)
	s.send(t, "PUT", "/v1/tables/t/load?source=A&period=2&sheet=1&format=xlsx", book).mustMatch(t, 200, `"duplicate":true`)

	s.send(t, "PUT", "/v1/tables/t/mappings/B", `{"options":{"delimiter":";","thousands":".","encoding":"cp850"}}`,
		"Content-Type", "application/json")
	s.send(t, "PUT", "/v1/tables/t/load?source=B", book).mustMatch(t, 201, `"decimal":","`)
	s.send(t, "POST", "/v1/sql?format=csv", "SELECT v FROM t WHERE id = 'P3'").mustMatch(t, 200, `^v\n1\.234\n1\.234\n$`)

	s.send(t, "POST", "/v1/sql?format=xlsx", "SELECT REPEAT('x', 32768)").mustMatch(t, 422, "cell A2")
}

func TestFormatsReadableReceipt(t *testing.T) {
	s := start(t, setup{})
	const file = "id,v\nP1,1\nP2,2\n=A1,-5,\x1b[2J\nP4,4\n"
	s.send(t, "PUT", "/v1/tables/t/load?max_rejects=0", file, "Accept", "text/plain").
		mustMatch(t, 422, "^failed: too-many-rejects.*Why.*line 4.*What to do.*assay load")

	a := s.send(t, "PUT", "/v1/tables/t/load?format=table", file)
	a.mustMatch(t, 201, `^loaded 3 rows into t, 1 rejected.*v +BIGINT +0 +1 to 4.*Fixed.*Rejected.*\\x1b.*amends=`)
	s.send(t, "PUT", "/v1/tables/t/load", file, "Accept", "text/plain, application/json").mustMatch(t, 200, `^\{`)

	delivery := a.header.Get("Location")
	for _, name := range []string{"/rejects.csv", "/resend.csv"} {
		s.send(t, "GET", delivery+name+"?download=x", "").mustMatch(t, 200, "^\ufeff.*'=A1,-5,")
		s.send(t, "GET", delivery+name, "").mustMatch(t, 200, `^\w.*[^']=A1,-5,`)
	}
	s.send(t, "POST", delivery+"/revert", "")
	s.send(t, "GET", delivery+"?format=table", "").mustMatch(t, 200, "^reverted, not visible")
}
