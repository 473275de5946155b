package blueprint_test

import (
	"testing"
	"time"
)

// These layouts are held out: their score shows how the proposal does on systems that it was not tuned on.
func TestUnseenSystems(t *testing.T) {
	checkSystems(t, []system{
		{
			// US Veterans Affairs Corporate Data Warehouse, Chem.PatientLabChem.
			name: "va",
			columns: `LabChemSID={serial:1600400000} Sta3n=580 LabPanelSID={order:1400200000}
				ShortAccessionNumber=CH{visit:3000} LabChemTestSID={test:1000000200}@test
				PatientSID={patient:5200000}@patient LabChemSpecimenDateTime={taken}@time
				LabChemCompleteDateTime={reported} LabChemResultValue={value}@value LabChemResultNumericValue={plain}
				TopographySID=1000000072 Units={unit}@unit Abnormal={flag:,L,H} RefHigh={high}@ref_high
				RefLow={low}@ref_low`,
		},
		{
			// FDA Sentinel Common Data Model, Laboratory Result. Orig_Result has neither the sign nor the unit.
			name: "sentinel", timeFormat: "01/02/2006",
			columns: `PatID={patient:640000}@patient MS_Test_Name={code}@test Result_Type={kind:N,N,C} Fast_Ind=X
				Specimen_Source=BLOOD LOINC={loinc} Stat=R Pt_Loc=O Result_Loc=L LOCAL_CD={test:4100}
				BATTERY_CD={panel_id:900} Order_dt={ordered} Lab_dt={taken}@time Lab_tm={taken:15:04}
				Result_dt={reported} Result_tm={reported:15:04} Orig_Result={number}{word}@value
				MS_Result_C={upper:word} MS_Result_N={number} Modifier={kind:EQ,LT,TX} Orig_Result_unit={unit}@unit
				MS_Result_unit={unit} Norm_Range_low={low}@ref_low Modifier_low={kind:EQ,EQ,}
				Norm_Range_high={high}@ref_high Modifier_high={kind:EQ,EQ,} Abn_ind={flag:NL,AL,AH}`,
		},
		{
			// OpenEMR, procedure_result joined with its report and order. result_text is the test's name.
			name: "openemr",
			columns: `procedure_result_id={serial:1} procedure_report_id={order:100} patient_id={patient:1}@patient
				encounter_id={visit:5000} procedure_name={panel} date_ordered={ordered} date_collected={taken}@time
				date_report={reported} result_data_type={kind:N,S,S} result_code={loinc} result_text={name}@test
				units={unit}@unit result={value}@value range={range}@range abnormal={flag:no,low,high} comments=
				result_status=final`,
		},
		{
			// The Danish Register of Laboratory Results for Research, lab_dm_forsker: NPU codes and decimal commas.
			name: "denmark", timeFormat: time.DateOnly, delimiter: ';',
			columns: `patient_cpr={patient:1203540000}@patient samplingdate={taken}@time
				samplingtime={taken:15:04:05} analysiscode=NPU0{test:2319}@test laboratorium_idcode=KBA
				value={comma:value}@value unit={unit}@unit resulttype={kind:N,N,A}
				referenceinterval_lowerlimit={comma:low}@ref_low referenceinterval_upperlimit={comma:high}@ref_high
				rekvirent_idtype=sygehusafdelingsnummer rekvirent_id={staff:1301010}`,
		},
	})
}
