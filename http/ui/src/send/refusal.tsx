import type { Problem, Receipt } from "../api/types";
import { Findings } from "../deliveries/findings";
import { plainWords } from "../deliveries/words";
import { formatPeriod, sentence } from "../lib/format";
import { useLoad } from "../state/load";
import { linkWith } from "../state/route";
import { t } from "../text/en";
import { sendText } from "../text/send";
import { batch } from "../text/months";
import { sources } from "../text/sources";
import { Await, ErrorHelp, Notes, Notice } from "../widgets/notice";

interface Props {
  problem: Problem;
  retry?(): void;
  /** Checks the file again, without a limit on rejected rows. */
  checkLeniently?(abort: AbortSignal): Promise<Receipt>;
}

export const isQuestion = ({ code }: Problem) => code === "ambiguous-file" || code === "unknown-charset";

/** Says why a file cannot be loaded, and offers the ways on. */
export function Refusal(props: Props) {
  const { code, detail, hint = "", status = 0 } = props.problem;
  const better = /^note: the file fits table "(.+?)" as it is/m.exec(detail)?.[1];
  if (isQuestion(props.problem)) return <Question {...props.problem} />;
  if (code === "several-members") {
    return (
      <Notice tone="warn">
        {batch.severalInside} <a href={linkWith({ period: "" })}>{batch.splitIt}</a>
      </Notice>
    );
  }

  return (
    <>
      {code === "too-many-rejects" ? (
        <TooManyRejects {...props} />
      ) : better ? (
        // Unknown headers more often mean the wrong table than other names for its columns.
        <Notice tone="warn">
          <a href={linkWith({ table: better, columns: "" })}>{sendText.fitsTable(better)}</a>
        </Notice>
      ) : (
        <Reason {...props.problem} />
      )}
      {hint.includes("force=1") && (
        <a class="button" href={linkWith({ force: 1 })}>
          {sendText.useItAnyway}
        </a>
      )}
      {(status >= 429 || !code) && props.retry && <button onClick={props.retry}>{t.widgets.tryAgain}</button>}
      {code !== "too-many-rejects" && <Notes notes={[detail, hint]} />}
      <ErrorHelp code={code} />
    </>
  );
}

/** Each line of the refusal has an option, and what it makes of one cell. */
function Question({ detail }: Problem) {
  const answers = [...detail.matchAll(/^ {2}(\w+)=(.*?) -> (.*)$/gm)];
  return (
    <>
      <Notice tone="warn">
        <b>{sources.question}</b>
        <p>{sentence(detail.split("; nothing was loaded")[0])}</p>
      </Notice>
      <div class="row middle">
        {answers.map(([, option, value, effect]) => (
          <a class="button" href={linkWith({ [option]: value })}>
            {effect}
          </a>
        ))}
        <span class="muted">{sources.askedOnce}</span>
      </div>
    </>
  );
}

function Reason({ code, detail, hint = "" }: Problem) {
  const month = code === "other-period" && /bytes of (.+?) \(/.exec(detail)?.[1];
  if (code === "superseded") return <Notice tone="bad">{batch.superseded}</Notice>;
  const lines = detail.split("\n").filter((line) => !/^\s*(note:|proposed |$)/.test(line));
  return (
    <Notice tone="bad">
      <b>{month ? sendText.otherMonth(formatPeriod(month)) : sendText.refused}</b>
      {!month && lines.map((line) => <p>{plainWords(line.trim())}</p>)}
      {!month && !/\w=|assay |[A-Z]{5} /.test(hint) && <p>{sentence(hint)}</p>}
    </Notice>
  );
}

/** The refusal is only text. A second check has the problems with examples, and the warnings too. */
function TooManyRejects({ problem, checkLeniently }: Props) {
  const notes = [problem.detail, problem.hint ?? ""];
  return (
    <>
      <Notice tone="bad">
        <b>{sendText.tooMany}</b>
        <p>{sendText.fixOrContinue}</p>
      </Notice>
      <Await value={useLoad(async (abort) => (await checkLeniently?.(abort)) ?? null, [])}>
        {(receipt) => (
          <>
            {receipt ? (
              <Findings receipt={{ ...receipt, notes: [...(receipt.notes ?? []), ...notes] }} />
            ) : (
              <Notes notes={notes} />
            )}
            {receipt?.accepted !== 0 && (
              <a class="button" href={linkWith({ max_rejects: "100%" })}>
                {sendText.keepGood}
              </a>
            )}
          </>
        )}
      </Await>
    </>
  );
}
