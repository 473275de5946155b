package problem

import (
	"cmp"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
)

// MySQLCode returns the code set by the SQL layer, or else the closest one for the error.
func MySQLCode(err error) *api.MySQLCode {
	errno := 1105
	if e := errs.As(Classify(err)); e != nil {
		errno = cmp.Or(e.MySQL, defaultErrno(e))
	}
	return &api.MySQLCode{Errno: errno, SQLState: sqlState(errno)}
}

func defaultErrno(e *errs.Error) int {
	switch {
	case e.Kind == errs.Invalid && e.SQL != nil:
		return 1064
	case e.Kind == errs.NotFound && (e.SQL != nil || e.Code == "unknown-table"):
		return 1146
	case e.Kind == errs.Unauthed:
		return 1045
	case e.Kind == errs.Denied:
		return 1142
	case e.Kind == errs.Timeout:
		return 3024
	case e.Kind == errs.Canceled:
		return 1317
	case e.Kind == errs.DiskFull:
		return 1021
	case e.Code == "draining":
		return 1053
	case e.Code == errcode.StatementTooLong:
		return 1153
	}
	return 1105
}

func sqlState(errno int) string {
	switch errno {
	case 1044, 1049, 1055, 1056, 1059, 1064, 1065, 1066, 1072, 1090, 1091, 1102, 1103, 1110, 1115, 1140, 1141, 1142,
		1143, 1166, 1172, 1226, 1227, 1231, 1232, 1235, 1248, 1253, 1305, 1425, 1426, 1427, 1461, 1582, 3948:
		return "42000"
	case 1043, 1047, 1053, 1153:
		return "08S01"
	case 1040, 1251:
		return "08004"
	case 1222, 1241, 1242:
		return "21000"
	case 1264, 1690:
		return "22003"
	case 1048, 1052, 1062:
		return "23000"
	case 1051, 1109, 1146:
		return "42S02"
	}
	return cmp.Or(map[int]string{
		1045: "28000", 1046: "3D000", 1050: "42S01", 1054: "42S22", 1060: "42S21", 1136: "21S01", 1292: "22007",
		1317: "70100", 1365: "22012", 1406: "22001", 1792: "25006",
	}[errno], "HY000")
}
