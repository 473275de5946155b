package problem

import (
	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/storage/errs"
)

// mysqlOf returns the MySQL code set by the SQL layer, or a default for the error's kind.
func mysqlOf(e *errs.Error) *api.MySQLCode {
	errno := e.MySQL
	if errno == 0 {
		switch e.Kind {
		case errs.Invalid:
			errno = 1064
		case errs.NotFound:
			errno = 1146
		case errs.Denied:
			errno = 1142
		case errs.Timeout:
			errno = 3024
		case errs.Canceled:
			errno = 1317
		default:
			errno = 1105
		}
	}

	states := map[int]string{
		1064: "42000", 1146: "42S02", 1054: "42S22", 1142: "42000", 1050: "42S01", 1051: "42S02", 1055: "42000",
		1060: "42S21",
		1305: "42000", 1317: "70100", 1264: "22003", 1365: "22012", 1292: "22007", 1690: "22003", 1046: "3D000",
		1052: "23000", 1226: "42000",
	}
	state := states[errno]
	if state == "" {
		state = "HY000"
	}
	return &api.MySQLCode{Errno: errno, SQLState: state}
}
