/** The orders about a rollout: halt, resume, abort, and going on without a bolt. Each names the version on the page. */
import type { JSX } from "preact";
import type { HaltJson, RolloutJson } from "../../../adapters/status/rollout-json.ts";
import { haltText, pausedTexts, retryTexts } from "../../../adapters/status/rollout-text.ts";
import { countText } from "../../../adapters/wording/amount-text.ts";
import { commandFor, optionText } from "../command.ts";
import { KeptBack } from "../pauses.tsx";
import { ChangeTable, Withdrawn, LeftOnMachines } from "../version-changes.tsx";
import { Action } from "./action.tsx";
import type { OrderDefinition } from "./use-order.ts";

export function RolloutActions({ of }: { of: RolloutJson }): JSX.Element {
  // A halt for silence ends by itself when the machine is back, and an operator's does not.
  const mayGoOn = of.halts.every(({ why }) => why === "silent");
  return (
    <div class="acts">
      {of.state === "halted" && <Action order={resume(of)} />}
      {mayGoOn && <Action order={halt(of)} />}
      {of.heldBy.length > 0 && <Action order={skip(of)} />}
      <Action order={abort(of)} />
    </div>
  );
}

function halt({ version }: RolloutJson): OrderDefinition<"rollout-halt"> {
  return {
    verb: "rollout-halt",
    label: "Halt",
    subject: `version ${version}`,
    fields: [{ name: "reason", label: "Reason", isOptional: true }],
    input: (value) => ({ version, reason: value("reason") }),
    command: (value) => `vigocli rollout halt${optionText("reason", value("reason"))} ${version}`,
    preview: ({ rollout }) =>
      `The version will be held back from ${countText(rollout.keeping, "machine")}. Those that have it keep it.`,
    done: () => "The rollout is halted.",
  };
}

function resume({ version, halts }: RolloutJson): OrderDefinition<"rollout-resume"> {
  // Only the status says who ordered a halt.
  const named = (one: HaltJson): string => haltText(halts.find(({ wallMs, by }) => by && wallMs === one.wallMs) ?? one);
  return {
    verb: "rollout-resume",
    label: "Resume",
    subject: `version ${version}`,
    input: () => ({ version }),
    command: () => `vigocli rollout resume ${version}`,
    preview: ({ rollout }) => (
      <p>
        <b>The version will go on to {countText(rollout.keeping, "more machine")},</b> although{" "}
        {rollout.halts.map(named).join(", and ")}. Other machines can halt it again. {retryTexts(rollout)}{" "}
        {pausedTexts(rollout)}
      </p>
    ),
    objection: ({ isNew }) => (isNew ? null : "The rollout is not halted."),
    done: () => "The rollout goes on.",
  };
}

function skip({ version, heldBy, isCutOff }: RolloutJson): OrderDefinition<"rollout-skip"> {
  return {
    verb: "rollout-skip",
    label: "Go on without a bolt",
    subject: `version ${version}`,
    off: isCutOff === true ? "This server cannot reach the bolts of half of the machines or more" : null,
    fields: [{ name: "bolt", label: "Bolt", choices: heldBy.map((name) => [name, name]) }],
    input: (value) => ({ version, bolt: value("bolt") }),
    command: (value) => `${commandFor("vigocli rollout skip", value("bolt"))} ${version}`,
    preview: (_, value) =>
      `No wave will wait for ${value("bolt")}, and its machines will go with the last one. If this version is why it is silent, abort instead.`,
    done: () => "The rollout goes on without that bolt.",
  };
}

function abort({ version, base, lacksBase }: RolloutJson): OrderDefinition<"rollout-abort"> {
  return {
    verb: "rollout-abort",
    label: "Abort",
    subject: `version ${version}`,
    off:
      base === null
        ? "No earlier version"
        : lacksBase === true
          ? `This server lacks all or part of version ${base}`
          : null,
    input: () => ({ version }),
    command: () => `vigocli rollout abort ${version}`,
    preview: (answer) => (
      <>
        <p>
          <b>
            Version {base} will be published again, as version {answer.version}.
          </b>{" "}
          The machines that have version {version} go back at once
          {answer.pauses === undefined ? "." : ", unless they are frozen or held."}
        </p>
        <Withdrawn by={answer} />
        <KeptBack by={answer.pauses} />
        <ChangeTable changes={answer.changes} more={answer.more} />
        <LeftOnMachines by={answer} />
      </>
    ),
    done: (answer) => `Published as version ${answer.version}. Correct stacks/ before the next publish.`,
  };
}
