package client_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/assaydb/assay/http/client"
)

func TestMistakesWithTLSNameTheirSetting(t *testing.T) {
	node := httptest.NewTLSServer(http.NotFoundHandler())
	defer node.Close()
	for setting, address := range map[string]string{
		"ASSAY_URL": strings.Replace(node.URL, "https:", "http:", 1), "SSL_CERT_FILE": node.URL,
	} {
		c, err := client.New(address, "")
		if err != nil {
			t.Fatal(err)
		}
		if _, err := c.Me(t.Context()); err == nil || !strings.Contains(err.Error(), setting) {
			t.Errorf("%s: %v does not name %s", address, err, setting)
		}
		c.Close()
	}
}
