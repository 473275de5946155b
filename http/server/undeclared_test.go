package server_test

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"crypto/md5"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/storage/schema"
)

const (
	form      = "application/x-www-form-urlencoded"
	january   = "/v1/tables/labs/load?source=H1&period=2025-01"
	twoRows   = "ward,value\nA,1\nB,2\n"
	threeRows = twoRows + "C,3\n"
)

// refused fails unless an answer has a status and a code, and mentions some texts.
func refused(t *testing.T, a response, status int, code string, mentions ...string) {
	t.Helper()
	if a.status != status || a.code() != code {
		t.Errorf("want %d %s, got %d %.400s", status, code, a.status, a.body)
	}
	for _, text := range mentions {
		if !strings.Contains(a.body, text) {
			t.Errorf("%q is not mentioned in %.400s", text, a.body)
		}
	}
}

func (r *testServer) expect(t *testing.T, status int, method, path, body string, header ...string) response {
	t.Helper()
	a := r.send(t, method, path, body, header...)
	if a.status != status {
		t.Fatalf("%s %s: want %d, got %d %.400s", method, path, status, a.status, a.body)
	}
	return a
}

func (r *testServer) expectRows(t *testing.T, table, want string) {
	t.Helper()
	if got := r.count(t, table); got != want {
		t.Errorf("%s has %s rows, want %s", table, got, want)
	}
}

func TestEveryWriteRefusesWhatItDoesNotDeclare(t *testing.T) {
	r := start(t, setup{})
	r.expect(t, 201, "PUT", january, twoRows)
	doc, before := r.openAPI(t), r.parts.Catalog.Snapshot().Index()
	extras := map[string]string{
		"If-Match": `"x"`, "If-None-Match": "*", "If-Unmodified-Since": "Sat, 01 Jan 2000 00:00:00 GMT",
		"Content-Range": "bytes 5-9/10", "Range": "bytes=0-1", "Content-Digest": "sha-256=:AAAA:", "Content-MD5": "AAAA",
	}

	routes := 0
	for path, item := range doc.Paths.Map() {
		target := strings.NewReplacer("{t}", "labs", "{id}", schema.NewID().String()).Replace(path)
		target = regexp.MustCompile(`\{\w+\}`).ReplaceAllString(target, "labs")
		for method, op := range item.Operations() {
			if method == "GET" || method == "OPTIONS" {
				continue
			}
			routes++
			t.Run(op.OperationID, func(t *testing.T) {
				for name, value := range extras {
					if op.Parameters.GetByInAndName("header", name) == nil {
						refused(t, r.send(t, method, target, "", name, value), 400, "unsupported-header", name)
					}
				}
				if op.RequestBody == nil {
					for _, body := range []string{`{"dry_run":true}`, "dry_run=true", threeRows + numbers(100)} {
						refused(t, r.send(t, method, target, body), 400, "unexpected-body")
					}
				}
			})
		}
	}

	if after := r.parts.Catalog.Snapshot().Index(); after != before || len(r.parts.Jobs.List()) > 0 || routes < 100 {
		t.Errorf("%d routes have moved the catalog from %d to %d, with jobs %v", routes, before, after, r.parts.Jobs.List())
	}
	refused(t, r.send(t, "POST", "/v1/nodes/n3/decommission", `{"dry_run":true}`), 400, "unexpected-body", "URL", "dry_run")
	for _, empty := range []string{"", "{}", " { }\n"} {
		r.expect(t, 202, "POST", "/v1/tables/labs/compact", empty, "Content-Type", "application/json")
		eventually(t, "the job's end", func() bool { return !strings.Contains(r.send(t, "GET", "/v1/jobs", "").body, "RUNNING") })
	}
}

func TestStatementThatWritesRefusesHeadersOfReads(t *testing.T) {
	r := start(t, setup{})
	r.load(t, "labs", twoRows)
	for name, value := range map[string]string{"If-None-Match": "*", "Range": "bytes=0-1"} {
		refused(t, r.send(t, "POST", "/v1/sql", "DROP TABLE labs", name, value), 400, "unsupported-header", name)
	}
	r.expect(t, 206, "POST", "/v1/sql?format=xlsx", "SELECT * FROM labs", "Range", "bytes=0-1")
	refused(t, r.send(t, "POST", "/v1/uploads", twoRows, "Tus-Resumable", "1.0.0", "Upload-Length", "19"),
		415, "bad-content-type")
}

func TestLoadVerifiesDigest(t *testing.T) {
	r := start(t, setup{})
	r.expect(t, 201, "PUT", january, twoRows)
	sha := func(text string) string {
		sum := sha256.Sum256([]byte(text))
		return base64.StdEncoding.EncodeToString(sum[:])
	}
	wrongMD5 := md5.Sum([]byte(twoRows))
	large := threeRows + strings.Repeat("a ward with a long name,12345678\n", 140_000) // it is converted as it arrives
	multipart := "--x\r\nContent-Disposition: form-data; name=f; filename=a.csv\r\n%s\r\n" + threeRows + "\r\n--x--\r\n"
	isForm := []string{"Content-Type", "multipart/form-data; boundary=x"}

	for _, c := range []struct {
		body   string
		header []string
	}{
		{threeRows, []string{"Content-Digest", "sha-256=:" + sha(twoRows) + ":"}},
		{threeRows, []string{"Repr-Digest", "unixsum=30637, sha-256=:" + sha(twoRows) + ":"}},
		{threeRows, []string{"Digest", "SHA-256=" + sha(twoRows)}},
		{threeRows, []string{"Content-MD5", base64.StdEncoding.EncodeToString(wrongMD5[:])}},
		{large, []string{"Content-Digest", "sha-256=:" + sha(twoRows) + ":"}},
		{fmt.Sprintf(multipart, ""), append(isForm, "Content-Digest", "sha-256=:"+sha(threeRows)+":")},
		{fmt.Sprintf(multipart, "Content-Digest: sha-256=:"+sha(twoRows)+":\r\n"), isForm},
	} {
		refused(t, r.send(t, "PUT", january, c.body, c.header...), 400, "checksum-mismatch")
	}
	for _, digest := range []string{"crc32c=:AAAAAA==:", "sha-256=0123abcd", ""} {
		refused(t, r.send(t, "PUT", january, threeRows, "Content-Digest", digest), 400, "bad-checksum")
	}
	r.expectRows(t, "labs", "2")

	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	io.WriteString(z, threeRows)
	z.Close()
	r.expect(t, 201, "PUT", january, packed.String(),
		"Content-Encoding", "gzip", "Content-Digest", "sha-256=:"+sha(packed.String())+":")
	r.expectRows(t, "labs", "3")
}

func TestLoadOnlyIntoAnEmptySlot(t *testing.T) {
	r := start(t, setup{})
	r.expect(t, 201, "PUT", january, twoRows, "If-None-Match", "*")
	for _, path := range []string{
		january, january + "&mode=append", january + "&dry_run=1", "/v1/tables/labs/load?source=H1&period=Jan+2025",
	} {
		refused(t, r.send(t, "PUT", path, threeRows, "If-None-Match", "*"), 412, "slot-taken")
	}
	refused(t, r.send(t, "PUT", january, threeRows, "If-None-Match", `"x"`), 400, "unsupported-header")
	r.expectRows(t, "labs", "2")

	// Of senders who all find a month empty, one wins. Those of other months are not disturbed.
	var senders sync.WaitGroup
	statuses := make([]int, 12)
	for i := range statuses {
		senders.Go(func() {
			path := fmt.Sprintf("/v1/tables/labs/load?source=H1&period=2025-0%d", 2+i%3)
			statuses[i] = r.send(t, "PUT", path, fmt.Sprintf("ward,value\nA,%d\n", i), "If-None-Match", "*").status
		})
	}
	senders.Wait()
	counts := map[int]int{}
	for _, status := range statuses {
		counts[status]++
	}
	if counts[201] != 3 || counts[412] != 9 {
		t.Errorf("statuses: %v", statuses)
	}
	r.expectRows(t, "labs", "5")

	r.expect(t, 201, "PUT", "/v1/tables/codes/load?reference=1", twoRows, "If-None-Match", "*")
	refused(t, r.send(t, "PUT", "/v1/tables/codes/load?mode=replace", threeRows, "If-None-Match", "*"), 412, "slot-taken")
}

func TestLoadTakesDeclaredCharset(t *testing.T) {
	r := start(t, setup{})
	r.expect(t, 201, "PUT", january, "town,n\nGy\xf5r,1\n\xa3\xf3d\x9f,2\n", "Content-Type", "text/csv; charset=windows-1250")
	if got := r.send(t, "POST", "/v1/sql?format=csv", "SELECT town FROM labs ORDER BY n").body; got != "town\nGyőr\nŁódź\n" {
		t.Errorf("stored %q", got)
	}
	refused(t, r.send(t, "PUT", january, twoRows, "Content-Type", "text/csv; charset=klingon"), 415, "bad-charset")
	r.expect(t, 201, "PUT", "/v1/tables/ascii/load", twoRows, "Content-Type", "text/csv; charset=US-ASCII")

	// Some libraries add a charset to every type.
	for _, format := range []string{"parquet", "xlsx"} {
		file := r.send(t, "POST", "/v1/sql?format="+format, "SELECT * FROM labs").body
		r.expect(t, 201, "PUT", "/v1/tables/"+format+"s/load", file, "Content-Type", "application/octet-stream; charset=ISO-8859-1")
		r.expectRows(t, format+"s WHERE town = 'Győr'", "1")
	}
}

func TestWaitingClientHearsAnEarlyRefusal(t *testing.T) {
	open, closed := start(t, setup{}), start(t, setup{tokens: "a-token-that-is-long-enough-0123456789"})
	open.expect(t, 201, "PUT", january, twoRows)
	for _, c := range []struct {
		server       *testServer
		path, header string
		status       int
	}{
		{closed, january, "", 401},
		{open, january + "&perod=1", "", 400},
		{open, january + "&mode=overwrite", "", 400},
		{open, january, "Content-Range: bytes 5-9/10\r\n", 400},
		{open, january, "If-None-Match: *\r\n", 412},
		{open, january, "", 100},
	} {
		conn, err := net.Dial("tcp", c.server.addr)
		if err != nil {
			t.Fatal(err)
		}
		conn.SetDeadline(time.Now().Add(30 * time.Second)) // the server gives up on the body only after a minute
		fmt.Fprintf(conn, "PUT %s HTTP/1.1\r\nHost: localhost\r\nContent-Length: 999\r\nExpect: 100-continue\r\n%s\r\n",
			c.path, c.header)
		if a, err := http.ReadResponse(bufio.NewReader(conn), nil); err != nil || a.StatusCode != c.status {
			t.Errorf("%s %q: want %d, got %v, %v", c.path, c.header, c.status, a, err)
		}
		conn.Close()
	}
}

func TestTextThatIsNotUTF8IsRefused(t *testing.T) {
	r := start(t, setup{})
	r.load(t, "t", "id,unit\n1,µmol/L\n2,µmol/L\n3,g/L\n")
	const isJSON = "application/json"
	for _, c := range [][4]string{
		{"POST", "/v1/sql", "DELETE FROM t WHERE unit <> '\xb5mol/L'", "text/plain; charset=ISO-8859-1"},
		{"POST", "/v1/queries", "DELETE FROM t WHERE unit <> '\xb5mol/L'", form},
		{"POST", "/v1/sql", "{\"sql\":\"DELETE FROM t WHERE unit <> ?\",\"params\":[\"\xb5mol/L\"]}", isJSON},
		{"POST", "/v1/sql", `{"sql":"DELETE FROM t WHERE unit <> ?","params":["\udcb5mol/L"]}`, isJSON},
		{"POST", "/v1/sql?param_u=%B5mol/L", "DELETE FROM t WHERE unit <> :u", ""},
		{"GET", "/v1/sql?q=SELECT+'%B5'", "", ""},
		{"POST", "/v1/erasures", "{\"subjects\":[{\"identifier\":\"M\xdcL01\"}]}", isJSON},
		{"PUT", "/v1/tables/t/mappings/H1", "{\"columns\":{\"Gr\xf6\xdfe\":\"id\"}}", isJSON},
		{"PUT", "/v1/sources/S%DCD", "{}", isJSON},
		{
			"PUT", "/v1/tables/t/load", "--x\r\nContent-Disposition: form-data; name=null\r\n\r\nung\xfcltig\r\n--x--\r\n",
			"multipart/form-data; boundary=x",
		},
	} {
		refused(t, r.send(t, c[0], c[1], c[2], "Content-Type", c[3]), 400, "not-utf8")
	}
	r.expectRows(t, "t", "3")

	pair := `{"sql":"SELECT ? AS a, '\\\\ud800' AS b","params":["\ud83e\uddea"]}`
	if got := r.expect(t, 200, "POST", "/v1/sql?format=csv", pair, "Content-Type", isJSON).body; got != "a,b\n🧪,\\ud800\n" {
		t.Errorf("a surrogate pair and a backslash: %q", got)
	}
	r.expect(t, 200, "POST", "/v1/sql", "\ufeffSELECT 1")
}

// asCurlSendsIt returns a file as curl -d @FILE does.
func asCurlSendsIt(file string) string { return strings.NewReplacer("\r", "", "\n", "").Replace(file) }

func TestLostLineEndsChangeNoMeaning(t *testing.T) {
	r := start(t, setup{})
	r.expect(t, 201, "PUT", january, threeRows)
	script := "DELETE FROM labs -- one ward\nWHERE ward = 'A'\n"
	for _, path := range []string{"/v1/sql", "/v1/queries"} {
		refused(t, r.send(t, "POST", path, asCurlSendsIt(script), "Content-Type", form), 400, "line-ends-lost", "--data-binary")
	}
	refused(t, r.send(t, "POST", "/v1/sql", asCurlSendsIt("SELECT 1 FROM labs\nWHERE value > 1"), "Content-Type", form),
		400, "syntax-error", "--data-binary")
	refused(t, r.send(t, "POST", "/v1/sql", `{"sql":"SELECT 1"}`, "Content-Type", form), 415, "bad-content-type", "application/json")

	jsonLines := `{"ward":"A","value":1}` + "\n" + `{"ward":"B","value":2}` + "\n"
	for _, path := range []string{january, "/v1/tables/new/load", "/v1/tables/new/sample"} {
		for _, media := range []string{form, "text/csv"} {
			for _, file := range []string{threeRows, jsonLines} {
				refused(t, r.send(t, "POST", path, asCurlSendsIt(file), "Content-Type", media), 400, "line-ends-lost", "--data-binary")
			}
		}
	}
	refused(t, r.send(t, "POST", "/v1/sources", asCurlSendsIt("code\nH1\nH2\n"), "Content-Type", form), 400, "line-ends-lost")
	r.expectRows(t, "labs", "3")

	r.expect(t, 200, "POST", "/v1/sql", "SELECT '--', 5--3 /* one line */", "Content-Type", form)
	r.expect(t, 200, "POST", "/v1/sql", "SELECT 1 -- one line", "Content-Type", "application/sql")
	query := "SELECT COUNT(*) AS n FROM labs -- one ward\nWHERE ward = 'A'\n"
	if got := r.expect(t, 200, "POST", "/v1/sql?format=csv", query, "Content-Type", form).body; got != "n\n1\n" {
		t.Errorf("with its line ends, the query gives %q", got)
	}
	r.expect(t, 201, "POST", "/v1/tables/a/load", twoRows, "Content-Type", form)
	r.expect(t, 201, "POST", "/v1/tables/b/load", `{"ward":"A","value":1}`, "Content-Type", form)
	r.expect(t, 201, "PUT", "/v1/tables/c/load?header=0", "A,1")
}

func TestMisplacedDryRunStoresNothing(t *testing.T) {
	r := start(t, setup{})
	r.expect(t, 201, "PUT", january, threeRows)
	more := threeRows + "A,7\n"
	for _, body := range []string{more + "&dry_run=1", "dry_run=1&" + more, more + "&dry_run=1&force=1"} {
		refused(t, r.send(t, "POST", january, body, "Content-Type", form), 400, "bad-form", "into the URL")
	}

	created := r.send(t, "POST", "/v1/uploads", more, "Tus-Resumable", "1.0.0", "Upload-Length", strconv.Itoa(len(more)),
		"Upload-Metadata", "dry_run MQ==", "Content-Type", api.TusChunkMedia)
	refused(t, r.send(t, "POST", created.header.Get("Location")+"/commit?table=labs", ""), 400, "bad-metadata", "dry_run")
	r.expectRows(t, "labs", "3")
}

func TestTypoIsNotTakenForJoinedLines(t *testing.T) {
	r := start(t, setup{})
	r.expect(t, 201, "PUT", january, threeRows)
	if a := r.send(t, "POST", "/v1/sql", "SELECT tset FROM labs", "Content-Type", form); strings.Contains(a.body, "curl") {
		t.Error(a.body)
	}
}

func TestTableEndsWithItsWarnings(t *testing.T) {
	r := start(t, setup{})
	r.expect(t, 201, "PUT", january, "value\n<0.5\n1.5\n2.5\n")
	const path, mean = "/v1/sql?format=table&accept=limits-as-values", "SELECT AVG(value) FROM labs"
	if a := r.send(t, "POST", path, mean); !strings.Contains(a.body, "(1 row)\nwarning: ") {
		t.Error(a.body)
	}
	if a := r.send(t, "POST", path, mean, api.FooterHeader, "x"); strings.Contains(a.body, "\nwarning: ") {
		t.Errorf("the footer has them already: %s", a.body)
	}
}
