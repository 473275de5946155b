package meaning

import (
	"strings"
	"sync"
)

// concepts is a set of things that the words of a heading speak of.
type concepts uint64

const (
	aPatient concepts = 1 << iota
	anID
	aNumeral // "number" may mean an identifier or a numeric value
	aCode
	aResult
	anObservation
	aValue
	aTest
	aUnit
	aLow
	aHigh
	aReference
	aFrom
	aTo
	aTime
	aSampling
	aReport
	aReception
	aBirth
	aSample
	anOrder
	aVisit
	aName
	aLabel
	aStatus
	aCancellation
	aSign
	aFlag
	aComment
	aSex
	anAge
	aSite
	aWard
	aPerson // other than the patient
	aPersonName
	aNamePart
	anAddress
	aTown
	aContact
	aCivilNumber
	aKind
	aMethod
	anOriginal
	somethingElse // makes a heading mean another thing than its other words say, as in "critical low"

	noConcept concepts = 0
)

func (c concepts) hasAll(other concepts) bool { return c&other == other }
func (c concepts) hasAny(other concepts) bool { return c&other != 0 }

// wordsByConcept is in lower case and without accents. It covers English, German, French, Spanish, Italian, Portuguese,
// Dutch, Polish and the Nordic languages, and the names of OMOP, MIMIC and CDISC. A word may be in several lists.
//
//nolint:misspell // other languages
var wordsByConcept = map[concepts]string{
	noConcept: "of the as is de del della di do da du des der la le l d van s lab labor laboratory lis local loc " +
		"performed mess measured meet utc obx ord",
	aPatient: "patient patienten patients pat pt subject subj person participant proband paciente paziente utente " +
		"pacjent pacjenta pasient potilas client member",
	aPatient | anID: "mrn pid seqn ipp nip nhc nhs usubjid pseudonym medicalrecord empi mpi",
	anID:            "id identifier identifiant identificador identificativo ident no nr nro nummer key uid uuid",
	anID | aNumeral: "n number num numero numer",
	aNumeral:        "numeric numerical numerisch numerique numerico quantity quantitative",
	aCode:           "code cd cod codigo codice kod kode koodi concept kurzel kuerzel mnemonic",
	aResult: "result results res rslt ergebnis befund resultat resultado risultato esito uitslag resultaat wynik " +
		"wyniku svar tulos",
	anObservation: "observation obs measurement labevent messung mesure medicion misura meting",
	aValue: "value values val wert valeur valor valore waarde wartosc varde verdi arvo reading concentration " +
		"lborres lbstresn nval aval",
	aTest: "test tests analyte analyt analito analita analyse analys analysis analisis analisi analise parameter " +
		"parametre parametro parametr param assay exam examen exame esame untersuchung prueba determinacion " +
		"bepaling onderzoek badanie badania tutkimus component item verfahren investigation lbtest",
	aTest | aCode: "loinc lbtestcd paramcd",
	aUnit: "unit units uom ucum einheit masseinheit unite unites unidad unidades unidade unita udm eenheid " +
		"jednostka enhet enhed yksikko lborresu lbstresu avalu",
	aLow: "low lower lo min minimum minimo minima minimal lln lrl ll unten unter untere unterer ug inf inferior " +
		"inferieur inferieure inferiore bas basse bajo basso onder laag dolna nedre alaraja lbornrlo lbstnrlo " +
		"anrlo",
	aHigh: "high higher upper hi max maximum maximo maxima maximal massimo uln ul oben ober obere oberer og sup " +
		"superior superieur superieure superiore haut haute alto boven hoog gorna ovre ylaraja lbornrhi lbstnrhi " +
		"anrhi",
	aReference: "ref reference referenz referencia riferimento rif referentie referens normal normale normaal norm " +
		"norme norma normy range rango bereich interval intervalle limit limite lim bound borne seuil grenze grenz " +
		"grens grans granica vr rr",
	aFrom: "from von ab desde vanaf od start",
	aTo:   "to bis hasta tot end",
	aTime: "date datum day tag fecha data dato pvm time zeit uhrzeit zeitpunkt heure hora ora tijd tijdstip godzina " +
		"czas tid aika timestamp dat dt tm dttm dtm ts at on when",
	aSampling: "collected collection collect coll taken drawn draw sampled sampling effective observed charttime " +
		"entnahme abnahme abn prelevement preleve prelievo extraccion toma coleta colheita afname pobrania " +
		"provtagning lbdtc",
	aReport:    "report reported resulted issued released verified validated validation freigabe storetime",
	aReception: "received receipt reception recepcion eingang ontvangst",
	aBirth: "birth birthday born dob geburt geburts geb gebdat naissance nacimiento nascita nascimento geboorte " +
		"urodzenia",
	aSample: "sample specimen specimn spec probe proben echantillon muestra campione amostra " +
		"monster probki prov",
	aSample | anID: "accession barcode labornummer",
	anOrder:        "order ordered request requisition auftrag auftrags demande peticion richiesta pedido aanvraag",
	aVisit:         "visit encounter admission hadm stay case fall sejour episode episodio aufnahme account",
	aName:          "name names nm nom nombre nome naam nazwa namn navn nimi",
	aLabel: "description desc label text display bezeichnung libelle descripcion descrizione descricao " +
		"omschrijving txt string qualitative",
	aStatus:       "status statut estado stato etat state lbstat",
	aCancellation: "cancelled canceled deleted voided void withdrawn retracted storno storniert annule anulado",
	aSign: "comparator comparateur comparador komparator operator operateur operador operatore op sign signe " +
		"signo segno vorzeichen zeichen teken qualifier modifier prefix relation",
	aFlag:    "flag abnormal interpretation bewertung kennzeichen indicator",
	aComment: "comment comments note notes notiz remark remarks kommentar bemerkung commentaire comentario opmerking",
	aSex:     "sex gender geschlecht sexe sexo sesso geslacht plec",
	anAge:    "age alter edad eta idade leeftijd wiek",
	aSite:    "hospital site facility clinic klinik krankenhaus haus hopital ospedale ziekenhuis organization",
	aWard:    "ward station department dept abteilung service servicio reparto afdeling",
	aPerson: "provider physician doctor clinician practitioner nurse arzt medecin medico arts mother father parent " +
		"guardian spouse kin nok guarantor insured subscriber contact",
	aPersonName: "surname forename fname lname mname pname initials vorname nachname familienname zuname " +
		"geburtsname rufname prenom prenoms apellido apellidos cognome nominativo sobrenome apelido voornaam " +
		"achternaam voorletters imie nazwisko fornamn efternamn fornavn etternavn efternavn etunimi sukunimi",
	aNamePart: "first last middle given family famille full maiden preferred legal nick completo complet usage",
	anAddress: "address addr street adresse anschrift strasse hausnummer hausnr rue direccion domicilio calle " +
		"indirizzo endereco morada rua adres adress straat huisnummer ulica osoite",
	aTown: "zip postcode postal plz postleitzahl city town wohnort ort stadt ville ciudad localidad citta comune " +
		"cidade woonplaats miasto",
	aContact: "phone telephone tel telefon telefono telefone telefoon tlf mobile mobil handy rufnummer portable " +
		"movil celular cellulare gsm fax email mail courriel correo puhelin telecom",
	aCivilNumber: "ssn socialsecurity svnr kvnr versichertennummer bsn pesel dni cpf nir fiscale passport",
	aKind:        "type typ tipo art category class material",
	aMethod:      "method methode metodo",
	anOriginal:   "source original orig raw lborres lborresu lbornrlo lbornrhi",
	somethingElse: "critical crit panic alarm alert detection lod loq previous prev prior vorwert delta death died " +
		"discharge entlassung export created updated modified year month row line zeile count weight height dose " +
		"price cost marital smoking fasting pregnancy care nursing system instrument device panel group",
}

// vocabulary returns the concepts of each known word.
var vocabulary = sync.OnceValue(func() map[string]concepts {
	all := map[string]concepts{}
	for meant, words := range wordsByConcept {
		for word := range strings.FieldsSeq(words) {
			all[word] |= meant
		}
	}
	return all
})
