package main

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
)

// bareNginx has the defaults, and so speaks HTTP/1.0 to the node.
const bareNginx = `server {
	listen 443 ssl; ssl_certificate /etc/ssl/assay/site.pem; ssl_certificate_key /etc/ssl/assay/site.pem;
	client_max_body_size 0;
	location / { proxy_pass https://10.0.0.1:8080; }
}`

// plainHAProxy offers HTTP/2, over which it hides an abort.
const plainHAProxy = `listen assay
	mode http
	bind :443 ssl crt /etc/ssl/assay/site.pem alpn h2,http/1.1
	option forwardfor
	server n1 10.0.0.1:8080 ssl verify none
`

const curlWithToken = `curl --fail-with-body -sS -H "Authorization: Bearer $ASSAY_TOKEN" `

func TestBehindProxies(t *testing.T) {
	notShort(t)
	nginx, haproxy := debianServer(t, "nginx"), debianServer(t, "haproxy")
	p := newProxied(t)
	p.expect(`{ echo id,note; seq -f '%.0f,a remark that makes this line about as long as a real one' 400000; } > big.csv
		`+curlWithToken+`"$DIRECT/v1/users" --json '{"name":"ada","password":"correct horse","roles":["administrator"]}'`, "")

	proxies := map[string]workbench{
		"bare":    p.behind(nginx, bareNginx),
		"nginx":   p.behind(nginx, manualBlocks(t, "operations.md", "nginx")[0]),
		"haproxy": p.behind(haproxy, manualBlocks(t, "operations.md", "haproxy")[0]),
	}
	for name, w := range proxies {
		t.Run(name, func(t *testing.T) {
			w.t = t
			loadsPass(w.with("table=" + name))
			resultsPass(w.with("table=" + name))
			w.expect(`curl -fsS -c jar "$ASSAY_URL/v1/auth/login" -H 'Sec-Fetch-Site: same-origin' \
				--json '{"user":"ada","password":"correct horse"}' > /dev/null
				curl -fsS -b jar "$ASSAY_URL/v1/me"`, `"ada"`)
		})
	}

	proxies["bare"].expect(`! assay sql -o csv -c 'SELECT note, note, note, note FROM bare'`, "--max-spool")
	proxies["bare"].expect(`assay sql -o csv -c 'SELECT note, note FROM bare' | wc -l`, "400001")
	plain := p.behind(haproxy, plainHAProxy).with("table=bare")
	resultsPass(plain)
	plain.expect(curlWithToken+`"$ASSAY_URL/v1/sql?format=csv" -d 'SELECT note, note, note, note FROM bare' | wc -l`, "400001")

	rollingRestartFailsNothing(p, proxies["haproxy"])
}

func loadsPass(w workbench) {
	w.expect(`assay load big.csv --table $table`, "")
	w.expect(`assay load big.csv --table ${table}_chunks --resume`, "")

	// The first part of the upload breaks off.
	w.expect(`tus() { `+curlWithToken+`-H 'Tus-Resumable: 1.0.0' "$@"; }
		send() { tus -X PATCH -H 'Content-Type: application/offset+octet-stream' "$@" $upload; }
		upload=$ASSAY_URL$(tus -X POST -H "Upload-Length: $(wc -c < big.csv)" -o /dev/null -w '%header{location}' $ASSAY_URL/v1/uploads)
		send -H 'Upload-Offset: 0' -T big.csv --limit-rate 2M --max-time 1 && exit 1
		for try in 1 2 3 4 5; do
			offset=$(tus -I -o /dev/null -w '%header{upload-offset}' $upload)
			tail -c +$((offset + 1)) big.csv > rest
			send -H "Upload-Offset: $offset" -T rest && break
			sleep 1
		done
		job=$(tus -X POST -o /dev/null -w '%header{location}' "$upload/commit?table=${table}_resumed")
		tus -i $ASSAY_URL$job/events > events
		grep -qi '^content-length' events && exit 1
		grep -q SUCCEEDED events`, "")
	w.await(`assay sql -o csv -c "SELECT COUNT(DISTINCT id) FROM ${table}_resumed"`, "400000")
}

func resultsPass(w workbench) {
	const (
		whole = `"SELECT id, note FROM $table"`
		cut   = `"SELECT note, id * 23100000000000 FROM (SELECT * FROM $table ORDER BY id LIMIT 400000) t"`
		warns = `"SET STATEMENT assay_accept = 'not-a-number' FOR ` +
			`SELECT note, IF(id = 400000, note + 0, 0) FROM (SELECT * FROM $table ORDER BY id LIMIT 400000) t"`
	)
	for _, client := range []string{
		curlWithToken + `"$ASSAY_URL/v1/sql?format=csv" -d `,
		curlWithToken + `--http1.1 --compressed "$ASSAY_URL/v1/sql?format=csv" -d `,
		curlWithToken + `--http1.0 --no-alpn "$ASSAY_URL/v1/sql?format=csv" -d `,
		`assay sql -o csv -c `,
	} {
		w.expect(client+whole+` | wc -l`, "400001")
		w.expect(`! `+client+cut+` > cut.csv`, "")
	}
	w.expect(`assay sql -o csv -c `+warns+` > /dev/null`, "warning")
	w.expect(`assay sql -c "DROP TABLE IF EXISTS ${table}_chunks"`, "")

	// Without the proxy, the same query shows that it does fail late.
	w.expect(`! assay sql --url $DIRECT -o csv -c `+cut+` > cut.csv && test -s cut.csv`, "cut off and is incomplete: the query failed with")
}

func rollingRestartFailsNothing(p proxied, w workbench) {
	var clients sync.WaitGroup
	var done atomic.Bool
	var sent [2]int
	for i, request := range []string{
		curlWithToken + `"$ASSAY_URL/v1/sql?cache=bypass" -d "SELECT SUM(id) FROM haproxy WHERE id > $n"`,
		`printf 'n\n%d\n' $n | ` + curlWithToken + `-H 'Content-Type: text/csv' --data-binary @- "$ASSAY_URL/v1/tables/rolling/load?source=H$n&period=2025-01"`,
	} {
		clients.Go(func() {
			for ; !done.Load(); sent[i]++ {
				if err := w.with(fmt.Sprint("n=", sent[i])).try(request+"; sleep 0.05", ""); err != nil {
					p.t.Error(err)
					return
				}
			}
		})
	}
	stop := func() { done.Store(true); clients.Wait() }
	defer stop()

	for _, m := range p.fleet.members {
		m.p.stop()
		m.start()
		p.await("assay cluster status", "healthy: 3 nodes")
	}
	stop()
	w.await(`assay sql -o csv -c 'SELECT COUNT(*) FROM rolling'`, fmt.Sprintf("\n%d\n", sent[1]))
}
