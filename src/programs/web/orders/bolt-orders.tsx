/** Orders about one bolt: the steps of a drain, failing over, return, removal. */
import type { JSX } from "preact";
import { countText } from "../../../adapters/wording/amount-text.ts";
import { stoppedMachinesText } from "../../../adapters/wording/token-text.ts";
import type { BoltJson } from "../../../adapters/status/status-json.ts";
import { boltPath } from "../attention.ts";
import { commandFor } from "../command.ts";
import { Silent } from "../table.tsx";
import { Action, ActionButton } from "./action.tsx";
import { otherBolts } from "./moves.tsx";
import type { OrderDefinition } from "./use-order.ts";

export function BoltActions({ of }: { of: BoltJson }): JSX.Element {
  const drainPath = `${boltPath(of)}/drain`;
  const off = otherBolts(of.id).length === 0 ? "No other bolt" : null;
  return (
    <>
      {of.marks.includes("draining") ? (
        <>
          <a class="button" href={drainPath}>
            View drain
          </a>
          <Action order={drainStep(of, "activate")} />
        </>
      ) : (
        <ActionButton verb="drain" label="Drain" off={off} onClick={() => location.assign(drainPath)} />
      )}
      <FenceAction of={of} />
      <Action order={remove(of)} />
    </>
  );
}

/** The button that declares a bolt dead ("Fail over"), or takes that back if the bolt is fenced already ("Return"). */
export function FenceAction({ of }: { of: BoltJson }): JSX.Element {
  return of.marks.includes("fenced") ? <Action order={lift(of)} /> : <Action order={failOver(of)} />;
}

/** The parts that all orders about one bolt share. `words` is the subcommand of `vigocli spanner bolt`. */
function about({ id, name }: BoltJson, words: string) {
  return {
    subject: name,
    input: () => ({ bolt: id }),
    command: () => commandFor(`vigocli spanner bolt ${words}`, name),
  };
}

const stays = "Envoys that have moved stay there, until you choose Rebalance on the page of the bolts.";
/** By verb: the label of its button, what its preview says, and what is said when it is done. */
const steps = {
  "drain-pause": ["Pause", "Envoys that are moving will arrive, and no others will start.", "The drain is paused."],
  "drain-resume": ["Resume", "The drain will go on.", "The drain goes on."],
  "drain-cancel": ["Cancel drain", `The drain will end. ${stays}`, "The drain is canceled."],
  activate: ["Activate", `The drain will end. ${stays}`, "The drain is ended."],
} as const;

export function drainStep(bolt: BoltJson, verb: keyof typeof steps): OrderDefinition<keyof typeof steps> {
  const [label, will, done] = steps[verb];
  return {
    ...about(bolt, verb === "activate" ? "activate --no-move" : verb),
    verb,
    label,
    preview: ({ report }) => `${bolt.name} has ${countText(report.left, "envoy")}. ${will}`,
    done: () =>
      verb === "activate" || verb === "drain-cancel" ? <WayBack of={bolt} ended="draining" said={done} /> : done,
  };
}

/** After an order that has ended one of the two states, the next step that `vigocli spanner bolt activate` would take. */
function WayBack({ of, ended, said }: { of: BoltJson; ended: "draining" | "fenced"; said: string }): JSX.Element {
  const [other, step] = ended === "fenced" ? (["draining", "Activate"] as const) : (["fenced", "Return"] as const);
  if (of.marks.includes(other)) {
    return (
      <>
        {said} {of.name} is still {other}, so also choose {step} on <a href={boltPath(of)}>its page</a>.
      </>
    );
  }
  return (
    <>
      {said} {of.name} accepts envoys again. To move its envoys back, choose Rebalance under{" "}
      <a href="/spanner">Bolts</a>.
    </>
  );
}

export function isSilent({ marks }: BoltJson): boolean {
  return marks.includes("stale") || marks.includes("never heard");
}

export const failOverText =
  "Failing over declares it dead: other bolts adopt its envoys as their agents ask. Its runs stay with it.";

function failOver(bolt: BoltJson): OrderDefinition<"takeover"> {
  return {
    ...about(bolt, "drain --dead"),
    verb: "takeover",
    label: "Fail over",
    off: isSilent(bolt) ? null : "It is not stale",
    preview: () => `No bolt that was asked hears ${bolt.name}. ${failOverText}`,
    done: () => `${bolt.name} is fenced. When it is back, choose Return on its page.`,
  };
}

function lift(bolt: BoltJson): OrderDefinition<"return"> {
  return {
    ...about(bolt, "return"),
    verb: "return",
    label: "Return",
    preview: () => `The fence of ${bolt.name} will be lifted. ${stays}`,
    done: () => <WayBack of={bolt} ended="fenced" said="The fence is lifted." />,
  };
}

function remove(bolt: BoltJson): OrderDefinition<"remove"> {
  const { name, marks, counters } = bolt;
  return {
    ...about(bolt, "remove"),
    verb: "remove",
    label: "Remove",
    off: marks.includes("this bolt") ? "Only on another bolt" : null,
    preview: ({ notAsked, waiting }) => (
      <>
        <p>
          <b>{name} will be removed for good;</b> its key can never come back.
          {(waiting ?? counters.envoys) > 0 &&
            ` Other bolts will take over its ${countText(waiting ?? counters.envoys, "envoy")}.`}
        </p>
        <p>
          Of its audit log, what other bolts have witnessed stays. Its enrollment tokens are cancelled, unless its
          standby has taken over: after a theft, revoke those.
        </p>
        <p>{stoppedMachinesText}.</p>
        <Silent names={notAsked} />
      </>
    ),
    done: () => `${name} is removed from the spanner.`,
    leadsTo: "/spanner",
  };
}
