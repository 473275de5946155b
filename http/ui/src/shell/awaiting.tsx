import { useState } from "preact/hooks";
import { read, v1 } from "../api/http";
import { useLoad } from "../state/load";
import { welcomeText as text } from "../text/welcome";

const REFRESH_MS = 60_000;
const SHOWN_AT_FIRST = 5;

/** Lists what awaits the user. It is absent if nothing does, or if the node is of a release that cannot tell. */
export function Awaiting() {
  const found = useLoad(() => read<{ items: { text: string; link: string }[] }>(v1`/me/awaiting`), [], REFRESH_MS);
  const [shown, setShown] = useState(SHOWN_AT_FIRST);
  const items = found.data?.items ?? [];
  if (!items.length) return null;
  return (
    <section class="card awaiting no-print" aria-label={text.awaiting}>
      <b>{text.awaiting}</b>
      <ul>
        {items.slice(0, shown).map((item) => (
          <li>
            <a href={item.link}>{item.text}</a>
          </li>
        ))}
      </ul>
      {items.length > shown && <button onClick={() => setShown(Infinity)}>{text.showAll(items.length)}</button>}
    </section>
  );
}
