package main

import (
	"context"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"time"

	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/node/config"
)

// toolSettings says what to enter in each tool. docs/clients.md has the details.
var toolSettings = []string{
	"mysql, mariadb: mysql -h HOST -P PORT -u USER -p assay",
	"Superset, SQLAlchemy, pandas: mysql://USER:PASSWORD@HOST:PORT/assay?charset=utf8mb4",
	"Metabase, Tableau, DBeaver: type MySQL, Host HOST, Port PORT, Database assay, SSL on",
	"Power BI, Excel: Get Data > MySQL database, Server HOST:PORT, Database assay",
	"Grafana: type MySQL, Host URL HOST:PORT, Database name assay",
	"JDBC: jdbc:mariadb://HOST:PORT/assay?useSsl=true&serverSslCert=CERTIFICATE",
	"ODBC: Driver=MySQL ODBC 9.6 Unicode Driver;Server=HOST;Port=PORT;Database=assay;UID=USER;PWD=PASSWORD",
	"R: dbConnect(RMariaDB::MariaDB(), host='HOST', port=PORT, dbname='assay', user='USER', password='PASSWORD')",
}

// checkMySQL says how to connect MySQL clients to the running node.
func checkMySQL(ctx context.Context, c *client.Client) []finding {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	var node struct{ Settings []config.Item }
	if err := c.Call(ctx, http.MethodGet, "/v1/config", nil, &node); err != nil {
		return []finding{skipped("mysql", "cannot read the node's settings: %s", err)}
	}
	settings := map[string]string{}
	for _, item := range node.Settings {
		settings[item.Name] = item.Value
	}

	host, port, err := net.SplitHostPort(settings["mysql"])
	if err != nil {
		return []finding{skipped("mysql", "off; for BI tools, start the node with --mysql 127.0.0.1:3306")}
	}
	if net.ParseIP(host).IsUnspecified() {
		host = "HOST" // any name of the node
	}
	certificate := settings["tls-cert"]
	if certificate == "" {
		certificate = filepath.Join(settings["data"], mysqlCertFile)
	}

	all := []finding{
		passed("mysql", "on %s with certificate %s; an API token works as PASSWORD", settings["mysql"], certificate),
	}
	fill := strings.NewReplacer("HOST:PORT", net.JoinHostPort(host, port), "HOST", host, "PORT", port,
		"CERTIFICATE", certificate)
	for _, line := range toolSettings {
		all = append(all, passed("mysql", "%s", fill.Replace(line)))
	}
	return all
}
