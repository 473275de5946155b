package timefmt

// Serial names the pattern for the day numbers of spreadsheets in the 1900 system: 45671.5 is noon of 14 January 2025.
const Serial = "serial"

const (
	// serialDigits limits the dates to the years 1927 to 2173. A shorter number is more likely a year or an age.
	serialDigits = 5
	serialOf1970 = 25569
	// maxSerialUnit limits the fraction to twelve digits, which resolve less than a microsecond.
	maxSerialUnit = 1e12
)

// readSerial reads all of text. It rounds to seconds, since no decimal fraction of a day is exactly 08:00.
func readSerial(text []byte, c *Clock) bool {
	if len(text) < serialDigits || text[0] == '0' {
		return false
	}
	var day int64
	for _, digit := range text[:serialDigits] {
		if digit-'0' > 9 {
			return false
		}
		day = 10*day + int64(digit-'0')
	}

	fraction, unit := int64(0), int64(1)
	if rest := text[serialDigits:]; len(rest) > 0 {
		if len(rest) == 1 || rest[0] != '.' && rest[0] != ',' {
			return false
		}
		for _, digit := range rest[1:] {
			if digit-'0' > 9 {
				return false
			}
			if unit < maxSerialUnit {
				fraction, unit = 10*fraction+int64(digit-'0'), 10*unit
			}
		}
	}

	seconds := (fraction*(MicrosPerDay/MicrosPerSecond) + unit/2) / unit
	*c = ClockOf((day-serialOf1970)*MicrosPerDay + seconds*MicrosPerSecond)
	return true
}
