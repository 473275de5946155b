package expr

import (
	"bytes"
	"strings"

	"github.com/assaydb/assay/storage/errs"
)

// numberStyle is how some of MySQL's locales write numbers.
type numberStyle struct {
	thousands, point string
	group            int // digits in a group above the first thousand
	locales          string
}

var numberStyles = []numberStyle{
	{",", ".", 3, "en_US en_GB en_AU en_CA en_NZ en_ZA en_PH es_MX es_US ja_JP zh_CN zh_TW zh_HK ko_KR he_IL th_TH"},
	{".", ",", 3, "de_DE de_BE de_LU es_ES es_AR es_CL es_CO da_DK nb_NO no_NO is_IS hu_HU ro_RO lt_LT uk_UA tr_TR"},
	{"", ",", 3, "de_AT fr_FR fr_BE fr_CA fr_CH fr_LU it_IT pt_BR pt_PT nl_NL nl_BE pl_PL hr_HR sl_SI el_GR"},
	{" ", ",", 3, "sv_SE sv_FI fi_FI cs_CZ sk_SK et_EE lv_LV ru_RU"},
	{"'", ".", 3, "de_CH"},
	{"'", ",", 3, "it_CH"},
	{",", ".", 2, "en_IN"},
}

func styleOf(locale string) (numberStyle, error) {
	for _, s := range numberStyles {
		for name := range strings.SplitSeq(s.locales, " ") {
			if strings.EqualFold(name, locale) {
				return s, nil
			}
		}
	}
	return numberStyle{}, errs.As(wrongArgument("the locale of FORMAT is unknown")).
		WithHint("write en_US for 1,234.5, de_DE for 1.234,5, fr_FR for 1234,5, sv_SE for 1 234,5 or de_CH for 1'234.5")
}

func (s numberStyle) append(dst, digits []byte) []byte {
	if digits[0] == '-' {
		dst, digits = append(dst, '-'), digits[1:]
	}
	whole, fraction, point := bytes.Cut(digits, []byte{'.'})
	for i, c := range whole {
		if left := len(whole) - i; i > 0 && left >= 3 && (left-3)%s.group == 0 {
			dst = append(dst, s.thousands...)
		}
		dst = append(dst, c)
	}
	if point {
		dst = append(dst, s.point...)
	}
	return append(dst, fraction...)
}
