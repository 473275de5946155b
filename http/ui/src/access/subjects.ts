// Finds the hospital and the study that an auditor means. An empty answer about an unknown one would read as "nobody".

import { type Hospital, readAllHospitalNames } from "../api/hospitals";
import { readAll, v1 } from "../api/http";
import { same } from "../api/names";
import { probe } from "../api/turns";
import { auditText as text } from "../text/audit";
import { nearHospital } from "../widgets/hospital";
import { mentionOf } from "./entries";

export interface Known {
  hospitals: Hospital[];
  studies: { name: string; title?: string }[];
}

export async function readKnown(): Promise<Known> {
  const [hospitals, studies] = await Promise.all([readAllHospitalNames(), readAll<Known["studies"][0]>(v1`/studies`)]);
  return { hospitals, studies };
}

/** One that was removed is still in the log. */
async function logged(kind: "source" | "study", name: string, refusal: string, abort: AbortSignal): Promise<string> {
  if ((await probe(mentionOf(kind, name), abort)).length) return name;
  throw new Error(refusal);
}

export async function findHospital({ hospitals }: Known, typed: string, abort: AbortSignal): Promise<string> {
  if (!typed) return "";
  const found = hospitals.find(({ source }) => source === typed) ?? nearHospital(hospitals, typed);
  return found?.source ?? logged("source", typed, text.unknownHospital(typed), abort);
}

export async function findStudy({ studies }: Known, typed: string, abort: AbortSignal): Promise<string> {
  if (!typed) return "";
  const named = studies.filter(({ name }) => name === typed);
  const found = named.length ? named : studies.filter(({ name, title }) => same(title, typed) || same(name, typed));
  if (found.length > 1) throw new Error(text.severalStudies(typed));
  return found[0]?.name ?? logged("study", typed.toLowerCase(), text.unknownStudy(typed), abort);
}
