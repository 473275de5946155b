// The texts of the screen that compares tests and maps their units.

import { count } from "./en";

export const measure = {
  title: (table: string) => `Tests and units of ${table}`,
  backToTable: "Back to the table",
  tabs: "Tests and units",

  columns: "Columns",
  columnsTitle: "Which columns make up a result?",
  columnsNote: "With these, each file is checked test by test against the hospital's earlier files.",
  proposed: "These columns are proposed from the data. Check them and save.",
  noProposal: "No columns look like a test and its value. Choose them yourself; the value must be a number.",
  roles: {
    time: "Time of sampling",
    test: "Test",
    name: "Name of the test",
    value: "Value",
    unit: "Unit",
    ref_low: "Lower reference limit",
    ref_high: "Upper reference limit",
  },
  none: "None",
  zone: "Time zone",
  zoneNote: "Questions count days and months in this zone, and times that name no other are read in it.",
  platformZone: (zone: string) => `The platform's (${zone})`,
  noZone: "Leave it as it is",
  zoneOfPlatform: "The platform's time zone",
  platformNote: "Questions show times and count days in this zone, and tables that follow it read their files in it.",
  zoneSaved: "The time zone is saved",
  zoneLater: "The times that are loaded already stay as they were read.",
  save: "Save",
  saved: "The columns are saved",

  compare: "Compare hospitals",
  compareTitle: (test: string) => `${test} by hospital`,
  noResults: "There are no results yet.",
  testChoice: (test: string, units: number) => (units > 1 ? `${test} (${units} units)` : test),
  from: "From period",
  to: "To period",
  standardValues: "Standard values",
  logarithmic: "Logarithmic axis",
  severalUnits: (units: string[]) => `This test arrives in ${units.length} units: ${units.join("; ")}.`,
  sentBy: (unit: string, hospitals: string[]) =>
    `${unit} from ${hospitals.length > 3 ? count(hospitals.length, "hospital") : hospitals.join(", ")}`,
  figures: "Figures",
  hospital: "Hospital",
  noHospital: "No hospital",
  noUnit: "no unit",
  results: "Results",
  extremes: (n: number, all: string) => `The chart shows the ${n} lowest and highest medians. The list has all ${all}.`,
  quartiles: {
    p5: "5th percentile",
    q1: "Lower quartile",
    median: "Median",
    q3: "Upper quartile",
    p95: "95th percentile",
  },

  units: "Standard units",
  noStandardTitle: "Make results comparable",
  noStandard:
    "A mapping table turns each hospital's tests and units into standard ones, in a view. Stored values never change.",
  create: "Create the mapping table and view",
  viewNote: (view: string, mapping: string) =>
    `The view ${view} has the standard values. The table ${mapping} says how to convert them.`,
  sendMappings: "Send a file of mappings",
  unmapped: "Not mapped yet",
  allMapped: "Every test and unit is mapped.",
  hospitals: "Hospitals",
  periods: "Periods",
  periodRange: (first: string | null, last: string | null) =>
    first && last
      ? first === last
        ? first
        : `${first} to ${last}`
      : first
        ? `From ${first}`
        : last
          ? `Up to ${last}`
          : "All",
  map: "Map",
  mapTitle: (test: string, unit: string) => `Map ${test} (${unit})`,
  formula: "The standard value is the value times the factor, divided by the divisor, plus the offset.",
  code: "Standard code",
  standardUnit: "Standard unit",
  factor: "Factor",
  divisor: "Divisor",
  offset: "Offset",
  onlyHospital: "Only this hospital (empty for all)",
  onlyFrom: "Only from period",
  onlyTo: "Only up to period",
  mapped: "The mapping is saved",
  mappings: "Mappings",
  allHospitals: "All",
  remove: "Remove",
  removeTitle: "Remove this mapping?",
  removeNote: "Its results will have no standard value until you map them again.",
};
