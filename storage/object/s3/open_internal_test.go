package s3

import (
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	awss3 "github.com/aws/aws-sdk-go-v2/service/s3"
)

func TestGoogleGetsNoChecksums(t *testing.T) {
	var o awss3.Options
	settings{Endpoint: "https://storage.googleapis.com"}.apply(&o)
	if o.RequestChecksumCalculation != aws.RequestChecksumCalculationWhenRequired {
		t.Errorf("checksum mode %d", o.RequestChecksumCalculation)
	}
}
