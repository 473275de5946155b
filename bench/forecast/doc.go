// Package forecast predicts query times on clusters too large to test. Start with Run.
//
// Measure times the stages of each LabBench query on this machine. A discrete-event simulation then runs real plans
// over a catalog of any size (bench/scale). The real scheduler assigns, retries and hedges tasks (scatter.Simulation);
// CPUs, disks and links are pools of fixed capacity. Calibration compares the forecasts with local clusters of one and
// three processes.
//
// The same Measurement and seed give the same forecast. Simulations run concurrently, one goroutine each.
package forecast
