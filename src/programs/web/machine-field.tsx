/** The field by which a page is narrowed to one machine, in the parameter `envoy` of its URL. */
import type { JSX } from "preact";
import { ask } from "./ask.ts";
import { useLive } from "./live.ts";
import { Trouble } from "./parts.tsx";
import { printable } from "./printable.ts";
import { show, view } from "./view.ts";

export function chosenMachine(): string | null {
  return printable(view.value.get("envoy")?.trim() || null);
}

const shortNameEveryMs = 60_000;

/** For a page that has found nothing under `text`: if that is short for a hostname, it goes `to` the page of that. */
export function ShortName({ text, to }: { text: string; to: (hostname: string) => string }): JSX.Element | null {
  const found = useLive(() => ask("config-explain", { envoy: text }), text, shortNameEveryMs);
  const hostname = found.value.value?.machine.hostname ?? "";
  if (hostname.startsWith(`${text.toLowerCase()}.`)) location.replace(to(hostname));
  return found.trouble.value?.refusal?.code === "ENVOY_AMBIGUOUS" ? <Trouble about={found} /> : null;
}

/** It takes effect with Enter or when it is left: each beginning of a hostname would be a question to all bolts. */
export function MachineField(): JSX.Element {
  const choose = (text: string): void => {
    const others = [...view.value].filter(([name]) => name !== "envoy" && name !== "cursor");
    show(new URLSearchParams(text === "" ? others : [...others, ["envoy", text]]));
  };
  return (
    <label>
      Machine
      <input
        defaultValue={view.value.get("envoy") ?? ""}
        placeholder="hostname, then Enter"
        maxLength={253}
        spellcheck={false}
        autocapitalize="off"
        onChange={({ currentTarget }) => choose(currentTarget.value.trim())}
      />
    </label>
  );
}
