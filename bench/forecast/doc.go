// Package forecast predicts query times on clusters too large to test. Start with Run.
//
// Measure times the stages of each LabBench query on this machine. The real planner then says what each query reads of
// a catalog of any size (bench/scale), and cluster.forecast turns that into the time of the busiest node's scarcest
// resource. Calibration compares the forecasts with local clusters of one and three processes. A Trial does so for
// distributed and cold queries, and gives the model of loads and jobs (upkeep.go) its costs.
//
// The same Measurement and seed give the same forecast.
package forecast
