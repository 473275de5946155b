// Who could read patients' rows on a day.

import { hospitalLabel } from "../api/hospitals";
import { call, v1 } from "../api/http";
import { formatDay } from "../lib/format";
import { unique } from "../lib/lists";
import { constantSQL, DownloadQuery } from "../results/download";
import { useLoad } from "../state/load";
import { auditText } from "../text/audit";
import { Card } from "../widgets/layout";
import { List } from "../widgets/list";
import { Await } from "../widgets/notice";
import type { Known } from "./subjects";

const text = auditText.readers;

interface Reader {
  user: string;
  through?: string;
  study?: string;
  object: string;
  kind: string;
  identifier?: string;
  sources?: string;
  policies?: string;
  opt_outs?: boolean;
}

interface Asked {
  day: string;
  time_zone: string;
  source: string;
  study: string;
}

function rowsOf({ kind, study, sources, policies, opt_outs }: Reader): string {
  if (kind !== "table") return text.asItShows;
  const limits = [
    study && text.ofStudy,
    sources && text.ofHospitals(sources.split(",").map(hospitalLabel)),
    policies && text.byPolicies(policies.split(",")),
    opt_outs && text.withoutOptOuts,
  ];
  return limits.filter(Boolean).join("; ") || text.allRows;
}

export function Readers({ asked, known }: { asked: Asked; known: Known }) {
  const found = useLoad(
    (abort) => call<{ readers: Reader[] }>("POST", v1`/audit/readers`, { body: asked, abort }),
    [asked],
  );
  const titleOf = (study: string) => known.studies.find(({ name }) => name === study)?.title ?? study;
  const columns: [string, (reader: Reader) => string][] = [
    [auditText.columns.user_name, ({ user }) => user],
    [text.object, ({ kind, object }) => (kind === "table" ? object : `${object} (${kind})`)],
    [
      text.through,
      ({ study, through }) => (study ? text.study(titleOf(study)) : through ? text.role(through) : text.own),
    ],
    [text.identifier, ({ identifier = "" }) => text.identifiers[identifier] ?? ""],
    [text.rows, rowsOf],
  ];
  const subject = [hospitalLabel(asked.source), asked.study && titleOf(asked.study)].filter(Boolean);

  return (
    <Await value={found}>
      {({ readers }) => {
        const title = text.title(unique(readers.map(({ user }) => user)).length, subject, formatDay(asked.day));
        const cells = readers.map((reader) => columns.map(([, cell]) => cell(reader)));
        const sql = constantSQL(
          columns.map(([heading]) => heading),
          cells,
        );
        const notes = [{ code: "question", message: `${title}. ${text.note}` }];
        const download = <DownloadQuery label={text.download} name={title} sql={sql} notes={notes} />;
        return (
          <Card title={title} actions={readers.length > 0 && download}>
            {readers.length > 0 && <List label={title} items={readers} columns={columns} />}
            <small class="muted">{text.note}</small>
          </Card>
        );
      }}
    </Await>
  );
}
