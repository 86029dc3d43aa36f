/** The steps of scenario files in which the operator works with the recovery key on his own machine. */
import { z } from "zod";
import { drawKey, signerFromSecret } from "../../../src/core/driver/keys.ts";
import { Malformed } from "../../../src/core/kernel/bytes.ts";
import { inDomain } from "../../../src/core/kernel/digest.ts";
import { replacementBytes, replacementDomain, rowDomain } from "../../../src/core/roster/row-codec.ts";
import { checkRow } from "../../../src/core/wire/rows.ts";
import { randomStreams } from "../../world/sim-random.ts";
import { name } from "../fields.ts";
import type { Operator } from "./operator.ts";
import { on, simulatedStep, stepKind } from "./step.ts";

type RecoveryKey = NonNullable<Operator["recovery"]["key"]>;

const notReal = "The operator of real processes keeps only the first recovery key.";

/** The keys whose replacement of an earlier one was confirmed, oldest first. */
const laterKeys = (): RecoveryKey[] => [];

/** The newest recovery key that the operator has, or the one before it. */
export function recoveryKeyOf(operator: Operator, isFormer = false): RecoveryKey | null {
  const later = operator.simulator?.().state(laterKeys) ?? [];
  return later.at(isFormer ? -2 : -1) ?? operator.recovery.key;
}

export const recoverySteps = [
  stepKind("show-recovery", {
    about: "Somebody asks which key is the recovery key.",
    fields: { on },
    answers: ["recovery"],
    play: (step, operator) =>
      operator.give(step.on, step.id, { request: { type: "recovery-show" }, command: ["spanner", "recovery", "show"] }),
  }),
  simulatedStep("replace-recovery", {
    about: "The recovery key is replaced; later steps use the new one.",
    fields: { on, lost: z.boolean().default(false).describe("Goes without the consent of the former key.") },
    answers: ["recovery-replaced"],
    notReal,
    play: (step, simulator) =>
      simulator.ask(step.on, step.id, { type: "recovery-show" }, (shown) => {
        if (shown.type !== "recovery") return;
        const { signatures, random } = simulator.world;
        const { genesis, cut } = shown;
        const held = step.lost ? null : recoveryKeyOf(simulator);
        const next = drawKey(signatures, random.bytes(randomStreams.keys, 0xffff, 32), "recovery key");
        const by = shown.oldest?.bolt ?? shown.key;
        const body = { former: held?.publicKey ?? shown.key, key: next.publicKey, cut };
        const signed = inDomain(replacementDomain, replacementBytes(genesis, by, body));
        const consent = held && signerFromSecret(signatures, held.seed).sign(signed);
        const request = { type: "recovery-replace", genesis, by, ...body, consent, dryRun: false } as const;
        simulator.ask(step.on, step.id, request, (answer) => {
          if (answer.type === "recovery-replaced" && !answer.dryRun)
            simulator.state(laterKeys).push({ publicKey: next.publicKey, seed: next.secret });
        });
      }),
  }),
  simulatedStep("remove-signed", {
    about: "A bolt drafts a removal, and the operator signs it with the recovery key on his own machine.",
    fields: {
      on,
      bolt: name("The bolt to remove."),
      cut: name("A mark; the rows that the removed bolt wrote after it no longer count.").optional(),
      via: name("The bolt that gets the signed removal; `on` unless given.").optional(),
      former: z.boolean().default(false).describe("Signs with the key that was last replaced."),
    },
    answers: ["removed"],
    notReal,
    play: (step, simulator) => {
      const key = recoveryKeyOf(simulator, step.former);
      if (key === null) return simulator.recordAnswer(step.id, "no process");
      const bookmark = step.cut === undefined ? undefined : simulator.bookmarks.get(step.cut);
      const cut = bookmark === undefined ? null : [bookmark];
      const recovery = { publicKey: key.publicKey, seed: null };
      const request = { type: "remove", bolt: simulator.keyOf(step.bolt), cut, recovery, dryRun: false } as const;
      simulator.ask(step.on, step.id, request, (draft) => {
        if (draft.type !== "removal-draft") return;
        const { signatures } = simulator.world;
        const signature = signerFromSecret(signatures, key.seed).sign(inDomain(rowDomain, draft.payload));
        const row = checkRow({ payload: draft.payload, signature }, signatures);
        if (row instanceof Malformed) return simulator.recordAnswer(step.id, "ANSWER_INVALID");
        simulator.after(1_000, () =>
          simulator.ask(step.via ?? step.on, step.id, { type: "remove-signed", row, dryRun: false }),
        );
      });
    },
  }),
] as const;
