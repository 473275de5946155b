package object

import (
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
)

func TestGoogleGetsNoChecksums(t *testing.T) {
	var o s3.Options
	S3Config{Endpoint: "https://storage.googleapis.com"}.apply(&o)
	if o.RequestChecksumCalculation != aws.RequestChecksumCalculationWhenRequired {
		t.Errorf("checksum mode %d", o.RequestChecksumCalculation)
	}
}
