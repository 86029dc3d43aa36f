/** Orders about envoys: apply the policy now, reassign, replace, remove. */
import type { JSX } from "preact";
import { countText } from "../../../adapters/wording/amount-text.ts";
import type { EnvoyJson } from "../../../adapters/status/envoy-json.ts";
import { quoted } from "../../../core/kernel/text.ts";
import { pushLimits } from "../../../core/protocol/push.ts";
import type { VerbAnswer } from "../../admin-api/verbs.ts";
import { ask, type Query } from "../ask.ts";
import { commandFor, optionText } from "../command.ts";
import { hold } from "../pauses.tsx";
import { Silent } from "../table.tsx";
import { Action } from "./action.tsx";
import { boltName, otherBolts } from "./moves.tsx";
import type { OrderDefinition } from "./use-order.ts";
import { hasEphemeralForm } from "../../../core/pattern/ephemeral.ts";

const namedMax = 10;

/** The parts that all push orders share. To users, a push is called "Apply policy". */
const pushing = {
  label: "Apply policy",
  preview: (answer: VerbAnswer<"envoys-push">) => <Pushed of={answer} />,
  objection: (answer: VerbAnswer<"envoys-push">) => (totalOf(answer) === 0 ? "No envoy matches." : null),
  done: (answer: VerbAnswer<"envoys-push">) => <Pushed of={answer} />,
};

function totalOf({ report: { counts } }: VerbAnswer<"envoys-push">): number {
  return counts.delivered + counts.queued + counts.unreachable;
}

function Pushed({ of }: { of: VerbAnswer<"envoys-push"> }): JSX.Element {
  const { counts, envoys } = of.report;
  const total = totalOf(of);
  const named = envoys.slice(0, namedMax).map(({ hostname }) => hostname);
  return (
    <>
      <p>
        <b>
          {of.dryRun ? "Will ask" : "Asked"} {countText(total, "envoy")} to apply the policy now.
        </b>{" "}
        {!of.dryRun && `${counts.delivered} delivered, ${counts.queued} queued for the next check-in. `}
        {counts.unreachable > 0 && `${counts.unreachable} cannot be reached.`}
      </p>
      <p class="muted">
        {named.join(", ")}
        {total > named.length && ` and ${total - named.length} more`}
      </p>
      <Silent names={of.missing.map(({ name }) => name)} />
    </>
  );
}

/**
 * The button that pushes all envoys of a filtered list. The API can push by bolt, by hostname pattern, or by names. So
 * a list with no filter, or only one of the first two, is pushed directly; for any other, its envoys are fetched and
 * named. `listCommand` is the command that prints the same list in a terminal.
 */
export function PushShown({
  filter,
  total,
  listCommand,
}: {
  filter: Query<"envoy-counts">;
  total: number;
  listCommand: string;
}): JSX.Element {
  const given = Object.entries(filter).filter(([, value]) => value !== null && value !== "");
  const [name, value] = given.length > 1 ? [] : (given[0] ?? ["hostname", "*"]);
  const text = String(value);
  const off = total === 0 ? "No envoys" : null;
  if (name === "bolt") {
    const command = (): string => commandFor("vigocli spanner bolt push", boltName(text));
    return <Action order={{ ...pushing, verb: "bolt-push", off, input: () => ({ bolt: text }), command }} />;
  }
  if (name === "hostname") {
    const command = (): string => `vigocli envoys push${optionText("pattern", text)}`;
    return <Action order={{ ...pushing, verb: "envoys-push", off, input: () => ({ pattern: text }), command }} />;
  }
  const byNames: OrderDefinition<"envoys-push"> = {
    ...pushing,
    verb: "envoys-push",
    off: total > pushLimits.names ? `At most ${pushLimits.names} with these filters` : off,
    input: async () => {
      const { envoys } = await ask("envoys", { ...filter, limit: pushLimits.names });
      return { names: envoys.map(({ envoy }) => envoy) };
    },
    command: () => `${listCommand} -o name | xargs vigocli envoys push`,
  };
  return <Action order={byNames} />;
}

export function PushSelected({ envoys, off }: { envoys: readonly EnvoyJson[]; off: string | null }): JSX.Element {
  const input = (): { names: string[] } => ({ names: envoys.map(({ envoy }) => envoy) });
  const command = (): string => `vigocli envoys push ${envoys.map(({ hostname }) => quoted(hostname)).join(" ")}`;
  return <Action order={{ ...pushing, verb: "envoys-push", off, input, command }} />;
}

export function EnvoyActions({ of }: { of: EnvoyJson }): JSX.Element {
  const command = (): string => commandFor("vigocli envoys push", of.hostname);
  return (
    <>
      <Action order={{ ...pushing, verb: "envoys-push", input: () => ({ names: [of.envoy] }), command }} />
      <Action order={hold(of)} />
      <Action order={reassign(of)} />
      {!hasEphemeralForm(of.hostname) && <Action order={takeOut(of, "replace")} />}
      <Action order={takeOut(of, "remove")} />
    </>
  );
}

function reassign({ envoy, hostname, bolt, boltName: from }: EnvoyJson): OrderDefinition<"reassign"> {
  const choices = otherBolts(bolt);
  return {
    verb: "reassign",
    label: "Reassign",
    subject: hostname,
    off: choices.length === 0 ? "No other bolt" : null,
    fields: [{ name: "to", label: "Move to", choices }],
    input: (value) => ({ envoy, from: bolt, to: value("to") }),
    command: (value) =>
      commandFor(
        `vigocli spanner bolt reassign${optionText("from", from)}${optionText("to", boltName(value("to")))}`,
        hostname,
      ),
    preview: ({ placement }) => `${hostname} will move from ${from} to ${boltName(placement.owner)}.`,
    done: ({ placement }) =>
      `${hostname} belongs to ${boltName(placement.owner)}. Its agent goes there now, or at its next check-in.`,
  };
}

/** For each kind: the label of its button, its effect, and what to do on the machine afterwards. */
const takeOutWords = {
  remove: ["Remove", "Its hostname and its seat become free.", "stop vigo and empty its state directory"],
  replace: ["Replace", "The next machine that enrolls under its hostname takes its place.", "enroll again"],
} as const;

function takeOut(
  { envoy, hostname }: Pick<EnvoyJson, "envoy" | "hostname">,
  kind: "remove" | "replace",
): OrderDefinition<"envoy-remove" | "envoy-replace"> {
  const [label, effect, next] = takeOutWords[kind];
  return {
    verb: `envoy-${kind}`,
    label,
    subject: hostname,
    input: () => ({ envoy }),
    command: () => commandFor(`vigocli envoys ${kind}`, hostname),
    preview: ({ name, missing }) => (
      <>
        <p>
          <b>The key of {hostname} will be refused for good,</b> by {name} and all other bolts. {effect}
        </p>
        <Silent names={missing} />
      </>
    ),
    done: () => `${hostname} is out of the fleet. On the machine, ${next}.`,
    leadsTo: "/envoys",
  };
}
