package config_test

import (
	"slices"
	"testing"
)

func TestSignInSettings(t *testing.T) {
	const tls = "http = ':8443'\ntls_cert = 'c'\ntls_key = 'k'\n"
	data := map[string]string{"data": "/d"}
	for file, valid := range map[string]bool{
		tls + "auth = 'required'": true,
		tls + "oidc_issuer = 'https://id.example/realm'\noidc_client_id = 'a'": true,
		"http = ':8080'\nauth = 'required'":                                    false,
		"oidc_issuer = 'http://id.example'\noidc_client_id = 'a'":              false,
		"oidc_issuer = 'https://id.example'":                                   false,
		"public_url = 'https://assay.example/'":                                true,
		"public_url = 'assay.example'":                                         false,
	} {
		if _, err := load(t, file, nil, data); (err == nil) != valid {
			t.Errorf("%s: %v", file, err)
		}
	}

	s, err := load(t, "oidc_roles = ['CN=A B,DC=x=analyst', 'b=steward']", nil, data)
	if err != nil || !slices.Equal(s.OIDCRoles, []string{"CN=A B,DC=x=analyst", "b=steward"}) {
		t.Errorf("%+v, %v", s, err)
	}
}
