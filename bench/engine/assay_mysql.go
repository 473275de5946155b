package engine

import (
	"context"
	"database/sql"
	"errors"
	"net"

	"github.com/go-sql-driver/mysql"
)

// freeAddress returns a loopback address on which nobody listens now.
func freeAddress(ctx context.Context) (string, error) {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	return listener.Addr().String(), listener.Close()
}

// LoadData sends a file with LOAD DATA LOCAL INFILE, whose statement goes on with rest. It needs Assay.MySQL.
func (a *Assay) LoadData(ctx context.Context, user, token, path, rest string) error {
	cfg := mysql.NewConfig()
	cfg.Net, cfg.Addr, cfg.User, cfg.Passwd = "tcp", a.mysqlAddress, user, token
	connector, err := mysql.NewConnector(cfg)
	if err != nil {
		return err
	}
	db := sql.OpenDB(connector)

	mysql.RegisterLocalFile(path)
	_, err = db.ExecContext(ctx, "LOAD DATA LOCAL INFILE "+sqlString(path)+" "+rest)
	return errors.Join(err, db.Close())
}
