import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import { can } from "../api/me";
import { linkTo, linkWith, route } from "../state/route";
import { t } from "../text/en";

interface Titled {
  title: string;
  actions?: ComponentChildren;
  children?: ComponentChildren;
}

export function Page({ title, actions, children }: Titled) {
  useEffect(() => void (document.title = `${title} · Assay`), [title]);
  return (
    <>
      <div class="row spread">
        <h1>{title}</h1>
        <div class="row no-print">{actions}</div>
      </div>
      {children}
    </>
  );
}

export function Card({ title, actions, children }: Titled) {
  return (
    <section class="card stack">
      <div class="row spread">
        <h2>{title}</h2>
        <div class="row no-print">{actions}</div>
      </div>
      {children}
    </section>
  );
}

export function Empty({ title, actions, children }: Titled) {
  return (
    <section class="card stack empty">
      <h2>{title}</h2>
      <p class="muted">{children}</p>
      {actions}
    </section>
  );
}

export function NoTables() {
  const steward = can("manage");
  return (
    <Empty
      title={steward || can("load") ? t.widgets.noTables : t.widgets.noneReadable}
      actions={
        steward && (
          <>
            <a class="button primary" href={linkTo("new-table")}>
              {t.widgets.firstTable}
            </a>
            <a href={linkTo("setup")}>{t.widgets.whatRemains}</a>
          </>
        )
      }
    >
      {steward ? t.widgets.startHere : can("load") ? t.widgets.askSteward : t.widgets.askForAccess}
    </Empty>
  );
}

type Tab = [key: string, label: string, content: ComponentChildren];

/** Tabs whose choice is a parameter of the URL. */
export function Tabs(props: { label: string; tabs: (Tab | false)[]; initial?: string }) {
  const tabs = props.tabs.filter((tab) => tab !== false);
  const [chosen, , content] = tabs.find(([key]) => key === (route.value.params.tab ?? props.initial)) ?? tabs[0];
  return (
    <>
      <nav class="tabs" aria-label={props.label}>
        {tabs.map(([tab, label]) => (
          <a href={linkWith({ tab })} aria-current={tab === chosen}>
            {label}
          </a>
        ))}
      </nav>
      <div class="stack" key={chosen}>
        {content}
      </div>
    </>
  );
}

export function Facts({ items, large }: { items: ([string, ComponentChildren] | false)[]; large?: boolean }) {
  return (
    <dl class={large ? "facts large" : "facts"}>
      {items.map(
        (item) =>
          item && (
            <div>
              <dt>{item[0]}</dt>
              <dd>{item[1]}</dd>
            </div>
          ),
      )}
    </dl>
  );
}
