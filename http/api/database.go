package api

// StorageLimit is a storage quota. 0 stands for none.
type StorageLimit struct {
	MaxStorageBytes int64 `json:"max_storage_bytes"`
}

// NewDatabase is the body of POST /v1/databases.
type NewDatabase struct {
	Name string `json:"name"`
	StorageLimit
}

// Database is a database that the caller sees.
type Database struct {
	NewDatabase
	Storage *StorageUse `json:"storage,omitempty"` // only for those who may load all its tables
}

// StorageUse is the size of one copy of the data. UsedBytes is the sum of the others, and counts towards the quota.
type StorageUse struct {
	UsedBytes     int64 `json:"used_bytes"`
	LiveBytes     int64 `json:"live_bytes"`
	HeldBytes     int64 `json:"held_bytes"`
	RetainedBytes int64 `json:"retained_bytes"`
}

// StorageQuota is the limit and use of a database or, with Source, of one source in it.
type StorageQuota struct {
	Database string `json:"database"`
	Source   string `json:"source,omitempty"`
	StorageLimit
	StorageUse
}

// QuotaChange is the body of PUT /v1/quotas. It names either a database or a source.
type QuotaChange struct {
	Database        string `json:"database,omitempty"`
	Source          string `json:"source,omitempty"`
	MaxStorageBytes *int64 `json:"max_storage_bytes"`
}
