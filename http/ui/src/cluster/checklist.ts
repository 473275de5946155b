import { read, v1 } from "../api/http";
import { useLoad } from "../state/load";

export interface SetupStep {
  step: string;
  done: boolean;
  what: string;
  do?: string;
}

export const useChecklist = () => useLoad(async () => (await read<{ steps: SetupStep[] }>(v1`/checklist`)).steps, []);
