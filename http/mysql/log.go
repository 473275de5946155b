package mysql

import (
	"context"
	"log/slog"
	"net/http"
	"time"

	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/http/server/problem"
	"github.com/assaydb/assay/storage/errs"
)

// log writes one line of the access log.
func (c *connection) log(ctx context.Context, what string, start time.Time, err error, attrs ...any) {
	attrs = append(attrs,
		"connection", c.id, "ms", float64(time.Since(start).Microseconds())/1000,
		"remote", c.socket.RemoteAddr().String(), "who", auth.IdentityFrom(ctx).Name, "program", c.program())

	level := slog.LevelInfo
	if err != nil {
		p := problem.From(err)
		attrs = append(attrs, "code", p.Code)
		if errs.As(err) == nil { // from a bug or the OS, and without values
			attrs = append(attrs, "error", err.Error())
		}
		if p.Status >= http.StatusInternalServerError {
			level = slog.LevelError
		}
	}
	c.cfg.Logger.Log(ctx, level, what, attrs...)
}
