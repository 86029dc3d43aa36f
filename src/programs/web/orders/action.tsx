/** The button of an order, and the page's one dialog, which stays open when the row of that button disappears. */
import { signal } from "@preact/signals";
import type { JSX } from "preact";
import { useId, useLayoutEffect, useRef } from "preact/hooks";
import type { PageOrder } from "../../admin-api/web/page-orders.ts";
import { whyForbidden } from "../session.ts";
import { status } from "../shell.tsx";
import { OrderForm } from "./order-form.tsx";
import type { OrderDefinition } from "./use-order.ts";
import { askAllAgain } from "../live.ts";

/** The dialog that is open, if any. `OpenOrder` renders it at the top level of the page. */
const opened = signal<JSX.Element | null>(null);

// The dialog may show a new token. It is closed on leaving, so that the back button cannot bring the token back.
addEventListener("pagehide", () => (opened.value = null));

export function OpenOrder(): JSX.Element | null {
  return opened.value;
}

export function Action<Verb extends PageOrder>({ order }: { order: OrderDefinition<Verb> }): JSX.Element {
  const { verb, label, off = null } = order;
  return <ActionButton verb={verb} label={label} off={off} onClick={() => (opened.value = <Dialog order={order} />)} />;
}

/** The button of an order that cannot be given stays visible, with the reason. */
export function ActionButton(props: {
  verb: PageOrder;
  label: string;
  off: string | null;
  onClick: () => void;
}): JSX.Element {
  const { verb, label, off, onClick } = props;
  const id = useId();
  // Trouble without a refusal means that the server cannot be reached.
  const why = whyForbidden(verb) ?? (status.trouble.value?.refusal === null ? "No connection" : off);
  return (
    <span class="act">
      <button type="button" name={verb} disabled={why !== null} aria-describedby={id} onClick={onClick}>
        {label}…
      </button>
      <small id={id} class="muted">
        {why}
      </small>
    </span>
  );
}

function onClose(): void {
  opened.value = null;
  askAllAgain();
}

function Dialog<Verb extends PageOrder>({ order }: { order: OrderDefinition<Verb> }): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  const stayWhileSending = (event: Event): void => {
    if (dialog.current?.querySelector("form[aria-busy=true]") !== null) event.preventDefault();
  };
  return (
    <dialog class="wider" ref={dialog} aria-labelledby="order-title" onCancel={stayWhileSending} onClose={onClose}>
      <h2 id="order-title">{order.subject === undefined ? order.label : `${order.label}: ${order.subject}`}</h2>
      <OrderForm order={order} onClose={() => dialog.current?.close()} />
    </dialog>
  );
}
