package catalog

import (
	"iter"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/errs"
)

// Kind declares one kind of record or document. What a restore takes, what waits for the mirror, what the audit log
// holds as a rule and which format level a write needs all follow from it. A kind without one cannot be proposed.
type Kind struct {
	Name  string // stored
	Scope Scope
	Class Class
	Level Level // that storing one needs

	// Export lists the kinds of assay export that hold it, with spaces between them.
	Export string
	// Pausable marks a Definition that acts by itself, unless its body has "paused": true.
	Pausable bool
	// Versions is how many earlier versions of a Definition stay as records of KeptKind.
	Versions int
	// Restorable says that one stays as such a record for some days after its deletion; see package saved.
	Restorable bool
}

// Scope says where a kind is stored.
type Scope uint8

// The scopes.
const (
	ClusterScope Scope = iota // as a Record
	TableScope                // as a Document, which is dropped with its table
	MachineScope              // as a document that only the state machine writes
)

// Class says what a kind means to those who rely on it. The zero value gets the most careful treatment.
type Class uint8

// The classes. A restored backup takes all but State from the newest catalog.
const (
	// A Rule is what somebody has decided. A change waits for the mirror, and the audit log holds each version.
	Rule Class = iota
	// A Definition is a rule with a name, an owner and a version; see package saved. One that was deleted after a
	// backup returns with it, paused and ungranted.
	Definition
	// A Credential lasts until it is revoked, which waits for the mirror.
	Credential
	// Personal is what ordinary work leaves for one person or sender, such as a session or a link.
	Personal
	// A Log says what has happened. Not even a restore with the backup's own rules takes it back.
	Log
	// An Erasure is a Log that waits for the mirror, and of which the mirror has a copy of its own.
	Erasure
	// State describes the rows, or work on them, and goes back in time with them.
	State
)

// The names of the kinds that other packages interpret. The machine's own stand beside their code.
const (
	AccessKind          = "access"
	SourceKind          = "source"
	ChecksKind          = "checks"
	ExpectationsKind    = "expectations"
	MappingKind         = "mapping"
	UnitsKind           = "units"
	MeasureKind         = "measure"
	StandardKind        = "standard"
	PublicationKind     = "publication"
	PrunedColumnKind    = "pruned-column"
	ColumnTraitsKind    = "column-traits"
	MixUpKind           = "mix-up"
	RenumberedKind      = "renumbered"
	SimilarKind         = "similar-number"
	EmbargoKind         = "embargo"
	TokenKind           = "token"
	SessionKind         = "session"
	LinkKind            = "link"
	DeviceKind          = "device"
	InvitationKind      = "invitation"
	SavedQueryKind      = "saved-query"
	KeptKind            = "kept-version"
	RememberedKind      = "remembered-columns"
	SourceRecordKind    = "source-record"
	SeenKind            = "seen"
	AuditKind           = "audit"
	AuditRuleKind       = "audit-rule"
	UsageKind           = "usage"
	ErasureKind         = "erasure"
	ErasureProgressKind = "erasure-progress"
	ErasureSweptKind    = "erasure-swept"
	ScheduleStateKind   = "schedule-progress"
	ScheduleRunKind     = "schedule-run"
	ScheduleSeenKind    = "schedule-seen"
	InboxStateKind      = "inbox-state"
	InboxObjectKind     = "inbox-object"
	InboxWithdrawnKind  = "inbox-withdrawn"
	IdempotencyKind     = "idempotency"
	LostKind            = "lost"
	DrillKind           = "drill"
	SightKind           = "sight"
	VacatedKind         = "vacated-name"
	DictionaryKind      = "dictionary"
	StudyKind           = "study"
	StudyRulesKind      = "study-rules"
	PlatformKind        = "platform"
	ExtractKind         = "extract"
	ComparisonKind      = "comparison"
	SignInKind          = "sign-in"
	SignInRulesKind     = "sign-in-rules"
	NotifiedKind        = "notified"
	GrantTermsKind      = "grant-terms"
	// DefinitionPrefix starts the name of each kind of the class Definition.
	DefinitionPrefix = "definition/"
)

// kinds is never modified. A kind needs the level of the first release that would not ignore it to anybody's harm.
var kinds = []Kind{
	{Name: AccessKind, Level: LevelUsers, Export: "user role policy mask network"},
	{Name: DatabaseKind, Level: LevelFailClosed, Export: "database"},
	{Name: QuotaKind, Level: LevelFailClosed, Export: "database source"},
	{Name: SourceKind, Level: LevelFailClosed, Export: "hospital"},
	{Name: StudyKind, Level: LevelKinds, Export: "study"},
	{Name: StudyRulesKind, Level: LevelKinds, Export: "study_rules"},
	{Name: PlatformKind, Level: LevelKinds, Export: "platform"},
	{Name: SignInRulesKind, Level: LevelFive, Export: "sign_in"},

	{Name: ChecksKind, Scope: TableScope, Level: LevelBase, Export: "checks"},
	{Name: ExpectationsKind, Scope: TableScope, Level: LevelBase, Export: "expectations"},
	{Name: MappingKind, Scope: TableScope, Level: LevelBase, Export: "mapping"},
	{Name: UnitsKind, Scope: TableScope, Level: LevelBase, Export: "units"},
	{Name: DictionaryKind, Scope: TableScope, Level: LevelBase, Export: "dictionary"},
	{Name: MeasureKind, Scope: TableScope, Level: LevelFailClosed, Export: "measure"},
	{Name: StandardKind, Scope: TableScope, Level: LevelFailClosed, Export: "standard"},
	{Name: LifecycleKind, Scope: TableScope, Level: LevelFailClosed, Export: "lifecycle"},
	{Name: PublicationKind, Scope: TableScope, Level: LevelFailClosed, Export: "publication"},

	{Name: DefinitionPrefix + "function", Class: Definition, Level: LevelFailClosed, Export: "function"},
	{Name: DefinitionPrefix + "endpoint", Class: Definition, Level: LevelFailClosed, Export: "endpoint"},
	{
		Name: DefinitionPrefix + "schedule", Class: Definition, Level: LevelFailClosed, Export: "schedule",
		Pausable: true,
	},
	{
		Name: DefinitionPrefix + "dashboard", Class: Definition, Level: LevelFailClosed, Export: "dashboard",
		Versions: 20, Restorable: true,
	},
	{Name: DefinitionPrefix + "cohort", Class: Definition, Level: LevelKinds, Export: "cohort", Restorable: true},
	{Name: DefinitionPrefix + "inbox", Class: Definition, Level: LevelKinds, Export: "inbox", Pausable: true},

	{Name: TokenKind, Class: Credential, Level: LevelUsers},

	{Name: SessionKind, Class: Personal, Level: LevelUsers},
	{Name: LinkKind, Class: Personal, Level: LevelUsers},
	{Name: DeviceKind, Class: Personal, Level: LevelUsers},
	{Name: InvitationKind, Class: Personal, Level: LevelUsers},
	{Name: SavedQueryKind, Class: Personal, Level: LevelUsers, Restorable: true},
	{Name: KeptKind, Class: Personal, Level: LevelSix}, // an earlier leader would neither expire nor erase one
	{Name: RememberedKind, Scope: TableScope, Class: Personal, Level: LevelBase},
	{Name: SourceRecordKind, Scope: TableScope, Class: Personal, Level: LevelKinds},

	{Name: AuditKind, Class: Log, Level: LevelUsers},
	{Name: AuditRuleKind, Class: Log, Level: LevelUsers},
	{Name: SightKind, Class: Log, Level: LevelUsers},
	{Name: VacatedKind, Class: Log, Level: LevelFailClosed},
	{Name: ComparisonKind, Class: Log, Level: LevelKinds},
	{Name: UsageKind, Class: Log, Level: LevelUsers},
	{Name: SignInKind, Class: Log, Level: LevelUsers},
	{Name: NotifiedKind, Class: Log, Level: LevelUsers},

	{Name: ErasedKind, Class: Erasure, Level: LevelFailClosed},
	{Name: ErasureKind, Class: Erasure, Level: LevelFailClosed},

	{Name: ErasureProgressKind, Class: State, Level: LevelFailClosed},
	{Name: ErasureSweptKind, Class: State, Level: LevelFailClosed},
	{Name: CondemnedKind, Class: State, Level: LevelFailClosed},
	{Name: EmbargoKind, Class: State, Level: LevelFailClosed},
	{Name: ColdKind, Class: State, Level: LevelFailClosed},
	{Name: RollupKind, Class: State, Level: LevelSix},
	{Name: RollupStartKind, Class: State, Level: LevelSix},
	{Name: ScheduleStateKind, Class: State, Level: LevelFailClosed},
	{Name: ScheduleRunKind, Class: State, Level: LevelFailClosed},
	{Name: ScheduleSeenKind, Class: State, Level: LevelSeven}, // precedes each schedule that 0.6 cannot decode
	{Name: InboxStateKind, Class: State, Level: LevelKinds},
	{Name: InboxObjectKind, Class: State, Level: LevelKinds},
	{Name: InboxWithdrawnKind, Class: State, Level: LevelKinds},
	{Name: IdempotencyKind, Class: State, Level: LevelUsers},
	{Name: JobKind, Class: State, Level: LevelKinds},
	{Name: JobPieceKind, Class: State, Level: LevelKinds},
	{Name: JobClaimKind, Class: State, Level: LevelKinds},
	{Name: ExtractKind, Class: State, Level: LevelKinds},
	{Name: RenumberedKind, Class: State, Level: LevelUsers},
	{Name: SimilarKind, Class: State, Level: LevelUsers},
	{Name: LostKind, Class: State, Level: LevelUsers},
	{Name: DrillKind, Class: State, Level: LevelKinds},
	{Name: GrantTermsKind, Class: State, Level: LevelSeven}, // goes with each grant that 0.6 cannot decode
	{Name: formatKind, Class: State, Level: LevelUsers},
	{Name: SummaryKind, Scope: TableScope, Class: State, Level: LevelFailClosed, Export: "materialized_view release"},
	{Name: PrunedColumnKind, Scope: TableScope, Class: State, Level: LevelBase},
	{Name: ColumnTraitsKind, Scope: TableScope, Class: State, Level: LevelBase},
	{Name: MixUpKind, Scope: TableScope, Class: State, Level: LevelBase},
	{Name: SummaryFailureKind, Scope: TableScope, Class: State, Level: LevelFailClosed},
	{Name: StaleKeysKind, Scope: TableScope, Class: State, Level: LevelKinds},
	{Name: SeenKind, Scope: TableScope, Class: State, Level: LevelKinds},

	{Name: identityKind, Scope: MachineScope, Class: State, Level: LevelBase},
	{Name: timeKind, Scope: MachineScope, Class: State, Level: LevelBase},
	{Name: heldKind, Scope: MachineScope, Class: State, Level: LevelBase},
	{Name: changeKind, Scope: MachineScope, Class: State, Level: LevelBase},
	{Name: refreshKind, Scope: MachineScope, Class: State, Level: LevelFailClosed},
	{Name: horizonKind, Scope: MachineScope, Class: State, Level: LevelFailClosed},
	{Name: lateSubjectKind, Scope: MachineScope, Class: State, Level: LevelFailClosed},
	{Name: FootprintKind, Scope: MachineScope, Class: State, Level: LevelKinds},
	{Name: patchedKind, Scope: MachineScope, Class: State, Level: LevelKinds},
	{Name: keptRowsKind, Scope: MachineScope, Class: State, Level: LevelSix},
	{Name: stepKind, Scope: MachineScope, Class: State, Level: LevelKinds},
	{Name: stepRuleKind, Scope: MachineScope, Class: State, Level: LevelKinds},
}

// AllKinds yields the table of kinds.
func AllKinds() iter.Seq[Kind] { return slices.Values(kinds) }

// Kinds returns the kinds of a scope that have one of the classes.
func Kinds(scope Scope, classes ...Class) (found []Kind) {
	for _, k := range kinds {
		if k.Scope == scope && slices.Contains(classes, k.Class) {
			found = append(found, k)
		}
	}
	return found
}

// KindNamed looks a kind up. One that is not declared counts as a Rule.
func KindNamed(name string) (_ Kind, declared bool) {
	for _, k := range kinds {
		if k.Name == name {
			return k, true
		}
	}
	return Kind{Name: name}, false
}

// Noun returns the kind's name for messages, such as "schedule".
func (k Kind) Noun() string { return strings.TrimPrefix(k.Name, DefinitionPrefix) }

// Writes returns the records and documents that the proposer of a command has put into it. A record has table 0, and
// an empty body deletes.
func Writes(c Command) (all []Document) {
	if put, ok := c.(*PutDocument); ok {
		return []Document{put.Document}
	}
	if change := settingsIn(c); change != nil {
		return change.Put
	}
	if write, ok := RecordsWritten(c); ok {
		for _, r := range write.Put {
			all = append(all, Document{Kind: r.Kind, Name: r.Name, Body: r.Body})
		}
	}
	return all
}

// CheckKinds refuses a command that writes an undeclared kind, and returns the format level that its kinds need. It is
// for proposers: the machine applies whatever was committed, or nodes of different releases would diverge.
func CheckKinds(c Command) (Level, error) {
	level := LevelBase
	for _, d := range Writes(c) {
		scope := TableScope
		if d.Table == 0 {
			scope = ClusterScope
		}
		k, declared := KindNamed(d.Kind)
		if !declared || k.Scope != scope {
			return 0, errs.New(errs.Invalid, "bad-record", "the catalog's table of kinds has no row for %q", d.Kind)
		}
		if d.Body != "" {
			level = max(level, k.Level)
		}
	}
	return level, nil
}
