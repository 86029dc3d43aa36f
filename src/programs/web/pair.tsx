/**
 * The section of a page that shows this server's standby, and the primaries whose standby this server is. Each paired
 * primary has a button that makes this server take over from it.
 */
import type { JSX } from "preact";
import type { PrimaryJson } from "../../adapters/status/pair-json.ts";
import { boltIn, pairLines, primaryLines } from "../../adapters/status/pair-text.ts";
import type { StatusJson } from "../../adapters/status/status-json.ts";
import { commandFor } from "./command.ts";
import { Action } from "./orders/action.tsx";
import type { OrderDefinition } from "./orders/use-order.ts";
import { Cli, DetailList, Part } from "./parts.tsx";

export function Pair({ status }: { status: StatusJson }): JSX.Element | null {
  const { pair } = status;
  if (pair === undefined) return null;
  const paired = pair.primaries.filter(({ state }) => state === "paired");
  return (
    <Part title="Standby">
      <DetailList kind="stack" of={capitalized(pairLines(status, pair))} />
      <p class="acts">
        {paired.map((primary) => (
          <Action key={primary.name} order={promote(status, primary)} />
        ))}
      </p>
      <Cli>vigocli peer status</Cli>
    </Part>
  );
}

function capitalized(lines: readonly (readonly [string, string])[]): readonly (readonly [string, string])[] {
  return lines.map(([label, text]) => [label.charAt(0).toUpperCase() + label.slice(1), text]);
}

function promote(status: StatusJson, primary: PrimaryJson): OrderDefinition<"promote"> {
  const { name, bolt } = primary;
  const { marks = [], linkUp = null } = boltIn(status, bolt) ?? {};
  return {
    verb: "promote",
    label: "Take over",
    subject: name,
    off: marks.includes("fenced") ? `Taken over from ${name}` : linkUp === true ? `${name} is linked` : null,
    input: () => ({ bolt }),
    command: () => commandFor("vigocli server promote", name),
    preview: () => (
      <>
        <DetailList kind="stack" of={capitalized(primaryLines(status, primary))} />
        <p>Its machines will be served here as they ask. Should it be alive, those that reach it stay with it.</p>
      </>
    ),
    done: () => `${status.name} serves in place of ${name}. When that is back: vigocli peer return ${name}`,
  };
}
