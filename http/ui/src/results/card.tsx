// Saves a changed question to the card that it came from.

import { useEffect } from "preact/hooks";
import {
  changeCards,
  type DashboardBody,
  type DashboardCard,
  draftKey,
  exemptions,
  readDashboard,
} from "../api/dashboard";
import { unique } from "../lib/lists";
import { readTables, useLoad } from "../state/load";
import { recall, remember } from "../state/storage";
import { notify } from "../state/toast";
import { words } from "../text/dashboards";
import { openDialog, closeDialog } from "../widgets/dialog";
import { Action, Form, Input, Select, type Values } from "../widgets/form";
import { Await } from "../widgets/notice";
import { viewFor } from "./asked";
import { type CardTarget, changing, goBack, setTarget } from "./changing";
import { FilterTicks, QUERY_KINDS, unticked } from "./dashboard";
import { PatientNotice } from "./identifiers";

export function SaveToCard({ card }: { card: DashboardCard }) {
  const target = changing.value;
  useEffect(() => {
    if (target && "card" in target && target.firstTitle === undefined) setTarget({ ...target, firstTitle: card.title });
  }, []);
  if (!target || !("card" in target)) return null;
  return (
    <Action primary run={() => openDialog(words.saveToCard, <Fields card={card} target={target} />)}>
      {words.saveToCard}
    </Action>
  );
}

/** Somebody may have moved the card meanwhile. If they have changed its question, theirs is not overwritten. */
function placeOf({ card, index }: CardTarget, cards: DashboardCard[]): number {
  const isSame = (other?: DashboardCard) => other?.sql === card.sql && other?.title === card.title;
  const place = isSame(cards[index]) ? index : cards.findIndex(isSame);
  if (place < 0) throw new Error(words.cardIsGone);
  return place;
}

function Fields({ card, target }: { card: DashboardCard; target: CardTarget }) {
  const draft = target.inDraft ? recall<DashboardBody | null>(draftKey(target.dashboard), null) : null;
  const loaded = useLoad(() => Promise.all([draft ?? readDashboard(target.dashboard), readTables()]), []);
  const old = target.card;

  return (
    <Await value={loaded}>
      {([{ filters }, tables]) => {
        // An exemption that the old question needed goes with it, and one that somebody chose stays.
        const needed = exemptions(old, filters, tables);
        const chosen = (old.ignores ?? []).filter((name) => !needed.includes(name));
        const ignored = unique([...chosen, ...exemptions(card, filters, tables)]);

        async function save({ title, kind, ...ticks }: Values) {
          const next = { ...card, title, kind: kind as DashboardCard["kind"], view: viewFor(card) };
          function replace(cards: DashboardCard[]) {
            const place = placeOf(target, cards);
            const { text, width, height } = cards[place];
            return cards.with(place, { ...next, text, width, height, ignores: unticked(filters, ticks) });
          }
          if (draft) remember(draftKey(target.dashboard), { ...draft, cards: replace(draft.cards) }, sessionStorage);
          else await changeCards(target.dashboard, replace);
          closeDialog();
          goBack();
          notify(draft ? words.cardChangedInDraft : words.cardChanged);
        }

        return (
          <Form verb={words.saveToCard} action={save}>
            <Input
              name="title"
              label={words.cardTitle}
              value={old.title === target.firstTitle ? card.title : old.title}
            />
            <Select name="kind" label={words.showAs} value={card.kind} choices={QUERY_KINDS} />
            <FilterTicks filters={filters} ignored={ignored} />
            <PatientNotice />
          </Form>
        );
      }}
    </Await>
  );
}
