/** Tokens and invites: how long they last, and their text, which only the answer that made them has. */
import type { ComponentChildren, JSX } from "preact";
import { Cli } from "../parts.tsx";
import type { Field } from "./use-order.ts";

export function ttlField(initial: string): Field {
  return { name: "ttl", label: "Valid for", initial, hint: "Such as 30m, 24h or 7d." };
}

export function ShownOnce(props: { text: string; kind?: "text"; children: ComponentChildren }): JSX.Element {
  return (
    <>
      <p>{props.children}</p>
      <div class="once">
        <Cli kind={props.kind ?? ""}>{props.text}</Cli>
      </div>
      <p class="muted">It is shown only this once. Keep it secret, like a password.</p>
    </>
  );
}
