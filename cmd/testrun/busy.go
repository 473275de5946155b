package main

import (
	"io"
	"os"
	"os/exec"
)

const spinFlag = "spin"

// startBusy starts processes that each keep a core busy, so that tests meet the delays of a loaded machine. They end
// when their standard input does, so they cannot outlive this process, even if it is killed.
func startBusy(count int) (stop func(), _ error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	input, keepAlive, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer input.Close()

	var started []*exec.Cmd
	stop = func() {
		keepAlive.Close()
		for _, cmd := range started {
			cmd.Wait()
		}
	}
	for range count {
		cmd := exec.Command(self, "-"+spinFlag)
		cmd.Stdin = input
		if err := cmd.Start(); err != nil {
			stop()
			return nil, err
		}
		started = append(started, cmd)
	}
	return stop, nil
}

func spinUntilEOF(input io.Reader) {
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_, _ = io.Copy(io.Discard, input) // an error ends the input too
	}()
	for {
		select {
		case <-ended:
			return
		default: //nolint:staticcheck // spinning is the purpose
		}
	}
}
