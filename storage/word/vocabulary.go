package word

import (
	"strings"
	"sync"
)

// Concepts is a set of things that the words of a heading speak of.
type Concepts uint64

// The concepts.
const (
	Patient Concepts = 1 << iota
	ID
	Numeral // "number" may mean an identifier or a numeric value
	Code
	Result
	Observation
	Value
	Test
	Unit
	Low
	High
	Reference
	From
	To
	Time
	Sampling
	Report
	Reception
	Birth
	Sample
	Order
	Visit
	Name
	Label
	Status
	Cancellation
	Sign
	Flag
	Comment
	Sex
	Age
	Site
	Ward
	Person // other than the patient
	PersonName
	NamePart
	Address
	Town
	Contact
	CivilNumber
	Kind
	Method
	Specimen // its kind, such as urine
	Organism
	Original
	Other // makes a heading mean another thing than its other words say, as in "critical low"

	Nothing Concepts = 0
)

// HasAll reports whether c includes other.
func (c Concepts) HasAll(other Concepts) bool { return c&other == other }

// HasAny reports whether c and other overlap.
func (c Concepts) HasAny(other Concepts) bool { return c&other != 0 }

// wordsByConcept is in lower case and without accents. It covers English, German, French, Spanish, Italian, Portuguese,
// Dutch, Polish and the Nordic languages, and the names of OMOP, MIMIC and CDISC. A word may be in several lists.
//
//nolint:misspell // other languages
var wordsByConcept = map[Concepts]string{
	Nothing: "of the as is de del della di do da du des der la le l d van s lab labor laboratory lis local loc " +
		"clinical performed mess measured meet utc obx ord",
	Patient: "patient patienten patients pat pt subject subj person participant proband paciente paziente utente " +
		"pacjent pacjenta pasient potilas client member",
	Patient | ID: "mrn pid seqn ipp nip nhc nhs usubjid pseudonym medicalrecord empi mpi",
	ID:           "id identifier identifiant identificador identificativo ident no nr nro nummer key uid uuid",
	ID | Numeral: "n number num numero numer",
	Numeral:      "numeric numerical numerisch numerique numerico quantity quantitative",
	Code:         "code cd cod codigo codice kod kode koodi concept kurzel kuerzel mnemonic",
	Result: "result results res rslt ergebnis befund resultat resultado risultato esito uitslag resultaat wynik " +
		"wyniku svar tulos",
	Observation: "observation obs measurement labevent messung mesure medicion misura meting",
	Value: "value values val wert valeur valor valore waarde wartosc varde verdi arvo reading concentration " +
		"lborres lbstresn nval aval",
	Test: "test tests analyte analyt analito analita analyse analys analysis analisis analisi analise parameter " +
		"parametre parametro parametr param assay exam examen exame esame untersuchung prueba determinacion " +
		"bepaling onderzoek badanie badania tutkimus component item verfahren investigation lbtest antibiotic " +
		"antibiotics antibiotikum antibiotique antibiotico antimicrobial",
	Test | Code: "loinc lbtestcd paramcd",
	Unit: "unit units uom ucum einheit masseinheit unite unites unidad unidades unidade unita udm eenheid " +
		"jednostka enhet enhed yksikko lborresu lbstresu avalu",
	Low: "low lower lo min minimum minimo minima minimal lln lrl ll unten unter untere unterer ug inf inferior " +
		"inferieur inferieure inferiore bas basse bajo basso onder laag dolna nedre alaraja lbornrlo lbstnrlo " +
		"anrlo",
	High: "high higher upper hi max maximum maximo maxima maximal massimo uln ul oben ober obere oberer og sup " +
		"superior superieur superieure superiore haut haute alto boven hoog gorna ovre ylaraja lbornrhi lbstnrhi " +
		"anrhi",
	Reference: "ref reference referenz referencia riferimento rif referentie referens normal normale normaal norm " +
		"norme norma normy range rango bereich interval intervalle limit limite lim bound borne seuil grenze grenz " +
		"grens grans granica vr rr",
	From: "from von ab desde vanaf od start",
	To:   "to bis hasta tot end",
	Time: "date datum day tag fecha data dato pvm time zeit uhrzeit zeitpunkt heure hora ora tijd tijdstip godzina " +
		"czas tid aika timestamp dat dt tm dttm dtm ts at on when",
	Sampling: "collected collection collect coll taken drawn draw sampled sampling effective observed charttime " +
		"entnahme abnahme abn prelevement preleve prelievo extraccion toma coleta colheita afname pobrania " +
		"provtagning lbdtc",
	Report:    "report reported resulted issued released verified validated validation freigabe storetime",
	Reception: "received receipt reception recepcion eingang ontvangst",
	Birth: "birth birthday born dob geburt geburts geb gebdat naissance nacimiento nascita nascimento geboorte " +
		"urodzenia",
	Sample: "sample specimen specimn spec probe proben echantillon muestra campione amostra " +
		"monster probki prov",
	Sample | ID: "accession barcode labornummer",
	Order:       "order ordered request requisition auftrag auftrags demande peticion richiesta pedido aanvraag",
	Visit:       "visit encounter admission hadm stay case fall sejour episode episodio aufnahme account",
	Name:        "name names nm nom nombre nome naam nazwa namn navn nimi",
	Label: "description desc label text display bezeichnung libelle descripcion descrizione descricao " +
		"omschrijving txt string qualitative",
	Status:       "status statut estado stato etat state lbstat",
	Cancellation: "cancelled canceled deleted voided void withdrawn retracted storno storniert annule anulado",
	Sign: "comparator comparateur comparador komparator operator operateur operador operatore op sign signe " +
		"signo segno vorzeichen zeichen teken qualifier modifier prefix relation",
	Flag:    "flag abnormal interpretation bewertung kennzeichen indicator",
	Comment: "comment comments note notes notiz remark remarks kommentar bemerkung commentaire comentario opmerking",
	Sex:     "sex gender geschlecht sexe sexo sesso geslacht plec",
	Age:     "age alter edad eta idade leeftijd wiek",
	Site:    "hospital site facility clinic klinik krankenhaus haus hopital ospedale ziekenhuis organization",
	Ward:    "ward bed room station department dept abteilung service servicio reparto afdeling",
	Person: "provider physician doctor clinician practitioner nurse arzt medecin medico arts mother father parent " +
		"guardian spouse kin nok guarantor insured subscriber contact",
	PersonName: "surname forename fname lname mname pname initials vorname nachname familienname zuname " +
		"geburtsname rufname prenom prenoms apellido apellidos cognome nominativo sobrenome apelido voornaam " +
		"achternaam voorletters imie nazwisko fornamn efternamn fornavn etternavn efternavn etunimi sukunimi",
	NamePart: "first last middle given family famille full maiden preferred legal nick completo complet usage",
	Address: "address addr street adresse anschrift strasse hausnummer hausnr rue direccion domicilio calle " +
		"indirizzo endereco morada rua adres adress straat huisnummer ulica osoite",
	Town: "zip postcode postal plz postleitzahl city town wohnort ort stadt ville ciudad localidad citta comune " +
		"cidade woonplaats miasto",
	Contact: "phone telephone tel telefon telefono telefone telefoon tlf mobile mobil handy rufnummer portable " +
		"movil celular cellulare gsm fax email mail courriel correo puhelin telecom",
	CivilNumber:     "ssn socialsecurity svnr kvnr versichertennummer bsn pesel dni cpf nir fiscale passport",
	Kind:            "type typ tipo art category class",
	Method:          "method methode metodo",
	Specimen | Kind: "material materiale materiaal biomaterial",
	Organism:        "organism microorganism pathogen species erreger keim germe germen microorganismo",
	Original:        "source original orig raw lborres lborresu lbornrlo lbornrhi",
	Other: "critical crit panic alarm alert detection lod loq previous prev prior vorwert delta death died " +
		"discharge entlassung export created updated modified year month row line zeile count weight height dose " +
		"price cost marital smoking fasting pregnancy care nursing system instrument device panel group",
}

// otherScripts has words in Russian, Ukrainian, Greek, Chinese, Japanese, Korean, Arabic and Hebrew.
var otherScripts = map[Concepts]string{
	Nothing:      "检验 項目 项目 измерения μέτρησης",
	Patient:      "пациент пациента пацієнт пацієнта ασθενής ασθενούς ασθενή 患者 病人 환자 المريض مريض מטופל",
	Patient | ID: "病历号 病案号 カルテ番号 등록번호",
	ID:           "номер ид идентификатор αριθμός 编号 号 番号 번호 رقم מספר",
	Code:         "код κωδικός 代码 编码 コード 코드 رمز קוד",
	Result:       "результат результата αποτέλεσμα 结果 結果 결과 النتيجة نتيجة תוצאה",
	Value:        "значение τιμή 值 値 값 القيمة ערך",
	Test: "тест теста анализ анализа аналіз показатель показателя показник исследование исследования антибиотик " +
		"εξέταση εξέτασης 检验项目 检查项目 检测项目 検査 抗生素 抗菌薬 검사 항목 الفحص التحليل בדיקה",
	Unit:            "единица единицы ед изм одиниця одиниці μονάδα μονάδες 单位 単位 단위 الوحدة יחידות",
	Low:             "нижняя нижня мин κατώτερο 下限 하한 الأدنى",
	High:            "верхняя верхня макс ανώτερο 上限 상한 الأعلى",
	Reference:       "норма нормы граница межа референс όριο αναφοράς 参考 范围 基準 範囲 참고치 الحد",
	Time:            "дата время час ημερομηνία ώρα 日期 时间 日時 日 日付 일시 일자 تاريخ وقت תאריך",
	Sampling:        "взятия забора забору λήψης δειγματοληψίας 采样 采集 採取 採血 채취 채혈 السحب",
	Report:          "выдачи 报告 報告 보고",
	Birth:           "рождения народження γέννησης 出生 生年月日 생년월일 الميلاد",
	Sample:          "образец образца пробы δείγμα δείγματος 标本 样本 検体 검체 العينة דגימה",
	Specimen | Kind: "материал биоматериал матеріал υλικό 材料",
	Kind:            "тип вид είδος τύπος 类型 种类 種別 종류 نوع",
	Organism:        "микроорганизм возбудитель μικροοργανισμός 细菌 菌名 균명",
	Name:            "название наименование назва 名称 名 명 اسم",
	PersonName:      "фио фамилия имя отчество прізвище піб επώνυμο ονοματεπώνυμο 姓名 氏名 성명",
	Sex:             "пол стать φύλο 性别 性別 성별 الجنس",
	Age:             "возраст вік ηλικία 年龄 年齢 나이 العمر",
	Ward:            "отделение відділення κλινική 科室 病棟 診療科 병동 القسم",
	Person:          "врач лікар ιατρός 医生 医師 의사 الطبيب",
	Comment:         "комментарий примечание σχόλια 备注 備考 비고 ملاحظات",
	Address:         "адрес διεύθυνση 地址 住所 주소 العنوان",
	Contact:         "телефон τηλέφωνο 电话 電話 전화 الهاتف",
}

// vocabulary returns the concepts of each known word.
var vocabulary = sync.OnceValue(func() map[string]Concepts {
	all := map[string]Concepts{}
	for _, lists := range []map[Concepts]string{wordsByConcept, otherScripts} {
		for meant, words := range lists {
			for word := range strings.FieldsSeq(words) {
				all[Fold(word)] |= meant
			}
		}
	}
	return all
})
