package blueprint_test

import (
	"testing"
	"time"
)

// The layouts have the systems' own headings and conventions. Internal numbers of tests and units are invented.
func TestRealSystems(t *testing.T) {
	checkSystems(t, []system{
		{
			// Epic Clarity, ORDER_RESULTS with the component's name, as in Epic's EHI export specification.
			// ORD_NUM_VALUE is 9999999 where the result is not a plain number.
			name: "epic", timeFormat: "1/2/2006 3:04:05 PM", delimiter: '\t',
			columns: `ORDER_PROC_ID={order:439060000} LINE={line} PAT_ID=Z{patient:7000000}@patient
				PAT_ENC_CSN_ID={visit:720800000} RESULT_DATE={reported:1/2/2006} SPECIMN_TAKEN_TIME={taken}@time
				COMPONENT_ID={test:1510}@test COMPONENT_ID_NAME={upper:name}@name ORD_VALUE={value}@value
				ORD_NUM_VALUE={plain:9999999} RESULT_FLAG_C_NAME={flag:,Low,High} REFERENCE_LOW={low}@ref_low
				REFERENCE_HIGH={high}@ref_high REFERENCE_UNIT={unit}@unit RESULT_STATUS_C_NAME=Final
				RESULT_TIME={reported} RESULT_IN_RANGE_YN={flag:Y,N,N}`,
		},
		{
			// Cerner Millennium, CLINICAL_EVENT as CCL reports select it, with the display texts of two codes.
			name: "cerner", timeFormat: "02-Jan-2006 15:04:05",
			columns: `CLINICAL_EVENT_ID={serial:91200000} EVENT_ID={serial:88100000}
				PERSON_ID={patient:12720000}@patient ENCNTR_ID={visit:97930000} ORDER_ID={order:310400000}
				CATALOG_CD={panel_id:2921000} EVENT_CD={test:2700500}@test EVENT_DISP={name}@name
				EVENT_END_DT_TM={taken}@time RESULT_VAL={value}@value RESULT_UNITS_CD={unit_id:100}
				RESULT_UNITS_DISP={unit}@unit NORMAL_LOW={low}@ref_low NORMAL_HIGH={high}@ref_high
				NORMALCY_CD={flag:214,211,207} RESULT_STATUS_CD=25 PERFORMED_DT_TM={reported}
				PERFORMED_PRSNL_ID={staff:4122600}`,
		},
		{
			// OHDSI, OMOP Common Data Model 5.3, MEASUREMENT. The operators are the concepts for "=" and "<".
			name: "omop",
			columns: `measurement_id={serial:1} person_id={patient:1000}@patient
				measurement_concept_id={test:3019550}@test measurement_date={taken:2006-01-02}
				measurement_datetime={taken}@time measurement_time={taken:15:04:05} measurement_type_concept_id=32856
				operator_concept_id={kind:4172703,4171756,} value_as_number={number}@value
				value_as_concept_id={word_id:9189,9191} unit_concept_id={unit_id:8000} range_low={low}@ref_low
				range_high={high}@ref_high provider_id={staff:40} visit_occurrence_id={visit:50000} visit_detail_id=
				measurement_source_value={code} measurement_source_concept_id=0 unit_source_value={unit}@unit
				value_source_value={value}`,
		},
		{
			// CDISC SDTM Implementation Guide, domain LB: each result in original and in standard units.
			name: "sdtm", timeFormat: "2006-01-02T15:04",
			columns: `STUDYID=AB12 DOMAIN=LB USUBJID=AB12-01-{patient:10000}@patient LBSEQ={serial:1}
				LBTESTCD={code}@test LBTEST={name}@name LBCAT={upper:panel} LBORRES={value}@value LBORRESU={unit}@unit
				LBORNRLO={low}@ref_low LBORNRHI={high}@ref_high LBSTRESC={si:value}@si_value
				LBSTRESN={si:plain}@si_value LBSTRESU={si:unit}@si_unit LBSTNRLO={si:low}@si_ref_low
				LBSTNRHI={si:high}@si_ref_high LBNRIND={flag:NORMAL,LOW,HIGH} LBLOINC={loinc} LBDTC={taken}@time
				LBDY={day}`,
		},
		{
			// CDISC ADaM Implementation Guide, basic data structure as ADLB, with the unit in the optional AVALU.
			name: "adam", timeFormat: "2006-01-02T15:04:05",
			columns: `STUDYID=AB12 USUBJID=AB12-01-{patient:10000}@patient SUBJID={patient:10000}@patient AGE={age}
				SEX={sex} PARAMCD={code}@test PARAM={name}@name PARAMN={test:1} PARCAT1={upper:panel} AVAL={plain}
				AVALC={value}@value AVALU={unit}@unit ANRLO={low}@ref_low ANRHI={high}@ref_high
				ANRIND={flag:NORMAL,LOW,HIGH} ADT={taken:2006-01-02} ADTM={taken}@time ADY={day} SAFFL=Y`,
		},
		{
			// MIMIC-IV, hosp.labevents.
			name: "mimic",
			columns: `labevent_id={serial:700} subject_id={patient:10000000}@patient hadm_id={visit:22590000}
				specimen_id={order:45420000} itemid={test:50800}@test order_provider_id=P{staff:28}Z
				charttime={taken}@time storetime={reported} value={value}@value valuenum={plain} valueuom={unit}@unit
				ref_range_lower={low}@ref_low ref_range_upper={high}@ref_high flag={flag:,abnormal,abnormal}
				priority=ROUTINE comments=`,
		},
		{
			// eICU Collaborative Research Database, lab. It has minutes since admission, and no dates.
			name: "eicu",
			columns: `labid={serial:437880000} patientunitstayid={patient:141000}@patient
				labresultoffset={taken_offset} labtypeid={panel_id:-10} labname={name}@test labresult={plain}
				labresulttext={value}@value labmeasurenamesystem={unit}@unit labmeasurenameinterface={unit}
				labresultrevisedoffset={reported_offset}`,
		},
		{
			// Common Longitudinal ICU Format 2, labs. The stay is its only number for the patient.
			name: "clif", timeFormat: "2006-01-02 15:04:05+00:00",
			columns: `hospitalization_id={patient:20010000}@patient lab_order_dttm={ordered}
				lab_collect_dttm={taken}@time lab_result_dttm={reported} lab_order_name={panel}
				lab_order_category={lower:panel} lab_name={upper:name}@name lab_category={lower:name}@test
				lab_value={value}@value lab_value_numeric={plain} reference_unit={unit}@unit lab_specimen_name=Blood
				lab_specimen_category=blood/plasma/serum lab_loinc_code={loinc}`,
		},
		{
			// i2b2 data repository, observation_fact. TVAL_CHAR has the operator of a number, or else the text.
			name: "i2b2", delimiter: '|',
			columns: `ENCOUNTER_NUM={visit:470000} PATIENT_NUM={patient:1000000000}@patient
				CONCEPT_CD=LAB:{code}@test PROVIDER_ID=D{staff:1090} START_DATE={taken}@time INSTANCE_NUM=1
				VALTYPE_CD={kind:N,N,T} TVAL_CHAR={kind:E,L,}{word} NVAL_NUM={number}@value VALUEFLAG_CD={flag:,L,H}
				QUANTITY_NUM= UNITS_CD={unit}@unit END_DATE={reported} UPDATE_DATE={exported} IMPORT_DATE={exported}
				SOURCESYSTEM_CD=LIS`,
		},
		{
			// PCORnet Common Data Model, LAB_RESULT_CM.
			name: "pcornet", timeFormat: time.DateOnly,
			columns: `LAB_RESULT_CM_ID=L{serial:500000} PATID=P{patient:300000}@patient ENCOUNTERID=E{visit:800000}
				SPECIMEN_SOURCE=BLD LAB_LOINC={loinc} PRIORITY=R RESULT_LOC=L LAB_ORDER_DATE={ordered}
				SPECIMEN_DATE={taken}@time SPECIMEN_TIME={taken:15:04} RESULT_DATE={reported}
				RESULT_TIME={reported:15:04} RESULT_QUAL={upper:word}{kind:NI,NI,} RESULT_NUM={number}@value
				RESULT_MODIFIER={kind:EQ,LT,TX} RESULT_UNIT={unit}@unit NORM_RANGE_LOW={low}@ref_low
				NORM_MODIFIER_LOW={kind:EQ,EQ,NO} NORM_RANGE_HIGH={high}@ref_high NORM_MODIFIER_HIGH={kind:EQ,EQ,NO}
				ABN_IND={flag:NL,AL,AH} RAW_LAB_NAME={name}@name RAW_LAB_CODE={code}@test RAW_PANEL={panel}
				RAW_RESULT={value}`,
		},
		{
			// CPRD Aurum data specification, Observation.
			name: "cprd", timeFormat: "02/01/2006", delimiter: '\t', numbersOnly: true,
			columns: `patid={patient:2400000}20133@patient consid={visit:6100000000} pracid=20133
				obsid={serial:9300000000} obsdate={taken}@time enterdate={reported} staffid={staff:7700000}
				parentobsid={order:9200000000} medcodeid={test:380389000}013@test value={number}@value
				numunitid={unit_id:0}@unit_id obstypeid=10 numrangelow={low}@ref_low numrangehigh={high}@ref_high
				probobsid=`,
		},
		{
			// Synthea's CSV exporter, observations.csv.
			name: "synthea", timeFormat: time.RFC3339,
			columns: `DATE={taken}@time PATIENT={patient_uuid}@patient ENCOUNTER={visit_uuid} CATEGORY=laboratory
				CODE={loinc} DESCRIPTION={name}@test VALUE={value}@value UNITS={unit}@unit
				TYPE={kind:numeric,text,text}`,
		},
		{
			// NHANES laboratory files BIOPRO, CBC and HSCRP, joined by the respondent's number. They have no dates.
			name: "nhanes", numbersOnly: true, wide: true,
			columns: `SEQN={patient:93700}@patient LBXSNASI={number}@only:NA LBXSKSI={number}@only:K
				LBXSCR={number}@only:CREAT LBXSGL={number}@only:GLUC LBXHGB={number}@only:HGB
				LBXPLTSI={number}@only:PLAT LBXHSCRP={number}@only:CRP`,
		},
	})
}

// These layouts have a column for each test, results that are words, or one name for a test in two specimens.
func TestOtherKindsOfExport(t *testing.T) {
	checkSystems(t, []system{
		{
			// A cumulative report from a spreadsheet, with units and other things in brackets.
			name: "spreadsheet", wide: true, menu: withStrips,
			columns: `MRN=M{patient:40000}@patient Collected={taken}@time Age={age} Sex={sex}
				Sodium~(mmol/L)={value}@only:NA Potassium~(serum)={value}@only:K Creatinine~(mg/dL)={value}@only:CREAT
				Glucose~(fasting)={value}@only:GLUC Haemoglobin~(HGB)={value}@only:HGB CRP~(mg/L)={value}@only:CRP
				PT~(s)={value}@only:PT Ketones={value}@only:KET HBsAg={value}@only:HBSAG`,
		},
		{
			// The export of analyzers' middleware, with their abbreviations.
			name: "middleware", wide: true, menu: withStrips, delimiter: ';', timeFormat: "02.01.2006 15:04",
			columns: `Sample~No={visit:880000} Patient~ID={patient:510000}@patient Date={taken}@time Rack={staff:1}
				NA={comma:value}@only:NA K={comma:value}@only:K HGB={comma:value}@only:HGB PLT={value}@only:PLAT
				NEUT#={comma:value}@only:NEUT# PT={comma:value}@only:PT CRP={comma:value}@only:CRP KET={value}@only:KET`,
		},
		{
			name: "russian report", wide: true, delimiter: ';', timeFormat: "02.01.2006 15:04",
			columns: `Номер~карты={patient:3100000}@patient ФИО={person}@secret Дата~взятия={taken}@time Возраст={age}
				Натрий={value}@only:NA Калий={comma:value}@only:K Креатинин={comma:value}@only:CREAT
				Глюкоза={value}@only:GLUC Гемоглобин={comma:value}@only:HGB Тромбоциты={value}@only:PLAT`,
		},
		{
			// WHONET's table of isolates, with interpretations in place of diameters.
			name: "whonet", wide: true, menu: cultures, timeFormat: time.DateOnly,
			columns: `PATIENT_ID=P{patient:20000}@patient SEX={sex} AGE={age} SPEC_NUM=U{visit:6000}
				SPEC_DATE={taken}@time SPEC_TYPE=ur ORGANISM={organism} AMP_ND10={value}@only:AMP CIP_ND5={value}@only:CIP
				NIT_ND300={value}@only:NIT MEM_NM={value}@only:MEM`,
		},
		{
			// MIMIC-IV, hosp.microbiologyevents.
			name: "mimic cultures", menu: cultures,
			columns: `microevent_id={serial:900} subject_id={patient:10000000}@patient micro_specimen_id={visit:1300000}
				charttime={taken}@time spec_type_desc=URINE storetime={reported} test_name=URINE~CULTURE
				org_name={organism} ab_itemid={test:90004}@test ab_name={upper:name}@name
				dilution_text=<={day} dilution_comparison=<= dilution_value={day} interpretation={value}@value`,
		},
		{
			name: "antibiogram", menu: cultures,
			columns: `patient=P{patient:20000}@patient sample_id=U{visit:6000} collected={taken}@time organism={organism}
				antibiotic={code}@test result={value}@value`,
		},
		{
			name: "antibiogram with concentrations", menu: cultures,
			columns: `patient=P{patient:20000}@patient collected={taken}@time isolate={organism} antibiotic={name}@test
				MIC=0.{day}5 SIR={value}@value`,
		},
		{
			name: "specimens in words", menu: withUrine,
			columns: `Result~No=R{serial:50000} MRN={patient:700000}@patient Collected={taken}@time
				Specimen~Type={specimen:Serum,Whole~blood,Urine}@specimen Test~Name={name}@test Result={value}@value
				Units={unit}@unit Low={low}@ref_low High={high}@ref_high Flag={flag:,L,H}`,
		},
		{
			name: "specimens in codes", menu: withUrine, delimiter: ';', timeFormat: "02.01.2006 15:04",
			columns: `PatNr={patient:4400000}@patient Probennummer={sample:91000000} Abnahme={taken}@time
				Mat={specimen:SE,EB,SU}@specimen Analyt={code}@test Wert={comma:value}@value Einheit={unit}@unit`,
		},
	})
}
