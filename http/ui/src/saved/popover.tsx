import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";

interface Props {
  summary: ComponentChildren;
  /** For a summary that is only a symbol. */
  label?: string;
  class: string;
  open?: boolean;
  children: ComponentChildren;
}

const MARGIN_PIXELS = 8;

/** A button with a panel, which Escape, Tab or a click outside closes. The panel exists only while it is open. */
export function Popover(props: Props) {
  const [open, setOpen] = useState(!!props.open);
  const box = useRef<HTMLDivElement>(null);
  const button = useRef<HTMLButtonElement>(null);
  const panel = useRef<HTMLDivElement>(null);

  useEffect(() => {
    if (!open) return;
    // A dialog that the panel has opened gives the focus back to it.
    const leave = ({ target }: Event) =>
      box.current?.contains(target as Node) || (target as Element).closest("dialog") || setOpen(false);
    for (const type of ["pointerdown", "focusin"]) addEventListener(type, leave);
    if (props.open) button.current!.focus();
    return () => ["pointerdown", "focusin"].forEach((type) => removeEventListener(type, leave));
  }, [open]);

  useLayoutEffect(() => {
    if (!panel.current) return;
    const beyond = panel.current.getBoundingClientRect().right + MARGIN_PIXELS - document.documentElement.clientWidth;
    if (beyond > 0) panel.current.style.translate = `${-beyond}px`;
  }, [open]);

  function onKeyDown({ key }: KeyboardEvent) {
    if (key !== "Escape" || !open) return;
    setOpen(false);
    button.current!.focus();
  }

  return (
    <div class={`popover ${props.class}`} ref={box} onKeyDown={onKeyDown}>
      <button type="button" ref={button} aria-expanded={open} aria-label={props.label} onClick={() => setOpen(!open)}>
        {props.summary}
      </button>
      {open && (
        // It takes the focus of a click on its text, which would otherwise go to the page and close it.
        <div class="panel stack no-print" ref={panel} tabIndex={-1}>
          {props.children}
        </div>
      )}
    </div>
  );
}
