/** The steps of scenario files that concern signed policies. */
import { z } from "zod";
import type { Policy } from "../../../src/core/policy/policy.ts";
import type { SignedText } from "../../../src/core/policy/signing.ts";
import type { VersionReport } from "../../../src/core/protocol/policy.ts";
import { authorKeys, authorOf, authorsOf, type KeyName, type WrittenList } from "../../world/authors.ts";
import { fetchPolicy, listInForce, released, sendSigned, signersFor, signings } from "../author.ts";
import { forgedOffer, forgeries } from "../forged-offers.ts";
import type { Simulator } from "./operator.ts";
import { hosts, on, simulatedStep } from "./step.ts";

const notReal = "its authors exist only in the simulator";
const noPolicy: Policy = { lines: [], crates: [], sources: [] };
const answers = ["published"];

export const signed = z
  .enum(signings)
  .describe("Who signs: enough authors, or one too few, alone or with a stranger, a second key or an untouched one.");
export const propose = z.boolean().default(false).describe("Sends it as a proposal, which may lack signatures.");

type Ordered = { readonly on: string; readonly id?: string | undefined };

export const authorSteps = [
  simulatedStep("set-authors", {
    about: "Authors sign a new list, and the live policy under it. That turns signing on, changes it, or turns it off.",
    fields: {
      on,
      keys: z.array(z.enum(authorKeys)).max(6).describe("The keys of the list; anna-2 is a second key of anna."),
      need: z.int().min(0).max(4).describe("How many authors have to sign; 0 turns signing off."),
      old: signed.default("enough"),
      new: signed.default("enough"),
      propose,
      anew: z.boolean().default(false).describe("The list follows no other, as after the loss of all keys."),
    },
    answers,
    notReal,
    play: (step, operator) =>
      fetchPolicy(operator, step, null, (live) => {
        const authors = authorsOf(operator.world);
        const earlier = step.anew ? [] : (live?.signing?.lists ?? []);
        const before = earlier.slice(-1).flatMap((one) => authors.listOf(one) ?? []);
        const text = authors.writeList(before, [...new Set(step.keys)], step.need);
        const own = [authors.listOf(text) ?? []].flat().flatMap((one) => signersFor(one, step.new));
        const by = new Set([...before.flatMap((one) => signersFor(one, step.old)), ...own]);
        const lists = [...earlier, authors.sign(text, "vigo-authors", [...by])];
        const isFirst = step.anew || listInForce(operator, live) === undefined;
        const send = (): void =>
          sendSigned(operator, step, released(operator, live ?? noPolicy, lists, step.new), {
            comment: `authors: need ${step.need}`,
            sent: isFirst ? "first" : step.propose ? "proposal" : "release",
          });
        const list = authors.listOf(text);
        if (!step.anew || list === undefined) return send();
        operator.ask(
          step.on,
          step.id,
          { type: "authors-reset", pin: { list: list.hash, number: 0 }, dryRun: false },
          send,
        );
      }),
  }),
  simulatedStep("sign-proposal", {
    about: "The authors who are missing sign the newest proposal, whether it still waits or not.",
    fields: { on },
    answers,
    notReal,
    play: (step, operator) =>
      fetchNewest(operator, step, ["waiting", "closed"], (policy) => {
        const authors = authorsOf(operator.world);
        const { signing } = policy;
        const text = signing?.lists.at(-1);
        const list = authors.listOf(text);
        if (signing === undefined || text === undefined || list === undefined) return;
        const lists = signing.lists.with(-1, completed(operator, text, "vigo-authors", [list, ...list.after]));
        const release = signing.release && completed(operator, signing.release, "vigo-release", [list]);
        const options = { comment: "signed", sent: "release" } as const;
        sendSigned(operator, step, { ...policy, signing: { ...signing, lists, release } }, options);
      }),
  }),
  simulatedStep("merge-authors", {
    about: "Authors join two lists that were signed side by side. The terms of this bolt's list stay.",
    fields: { on },
    answers,
    notReal,
    play: (step, operator) =>
      fetchNewest(operator, step, ["beside"], (other) =>
        fetchPolicy(operator, step, null, (live) => {
          const authors = authorsOf(operator.world);
          const ours = listInForce(operator, live);
          const theirs = authors.listOf(other.signing?.lists.at(-1));
          if (live === null || ours === undefined || theirs === undefined) return;
          const texts = [live, other].flatMap(({ signing }) => signing?.lists ?? []);
          const earlier = [...new Map(texts.map((text) => [authors.listOf(text)?.hash, text])).values()];
          earlier.sort((a, b) => (authors.listOf(a)?.number ?? 0) - (authors.listOf(b)?.number ?? 0));
          const text = authors.writeList([ours, theirs], ours.keys, ours.need);
          const lists = [...earlier, completed(operator, text, "vigo-authors", [ours, theirs])];
          sendSigned(operator, step, released(operator, live, lists, "enough"), { comment: "merge", sent: "release" });
        }),
      ),
  }),
  simulatedStep("replay-release", {
    about: "Somebody publishes an earlier version again, with the signatures that it had.",
    fields: { on, version: z.int().positive().describe("Its number.") },
    answers,
    notReal,
    play: (step, operator) =>
      fetchPolicy(operator, step, `${step.version}`, (policy) => {
        if (policy !== null) sendSigned(operator, step, policy, { comment: "again", sent: "release" });
      }),
  }),
  simulatedStep("reset-authors", {
    about: "An owner gives a bolt the pin of the last release that was confirmed.",
    fields: { on },
    answers: ["authors"],
    notReal,
    play: (step, operator) => {
      const { pin } = authorsOf(operator.world);
      if (pin !== null) operator.ask(step.on, step.id, { type: "authors-reset", pin, dryRun: false });
    },
  }),
  simulatedStep("pin-authors", {
    about: "Root gives machines the pin of the last release that was confirmed, and restarts their agents.",
    fields: { envoys: hosts },
    notReal,
    play: (step, operator) => {
      const { pin } = authorsOf(operator.world);
      if (pin !== null) for (const envoy of operator.machines(step.envoys)) envoy.pinAuthors(pin);
    },
  }),
  simulatedStep("forge-policy", {
    about: "A bolt in other hands answers the next check-in of machines that have authors with a policy of its own.",
    fields: { envoys: hosts, offer: z.enum(forgeries).describe("What is wrong with its signatures.") },
    notReal,
    play: (step, operator) => {
      const authors = authorsOf(operator.world);
      for (const envoy of operator.machines(step.envoys).slice(0, 3)) {
        envoy.forge = (reply) => {
          const trust = envoy.authors?.trust;
          const list = authors.lists.get(trust?.list ?? "");
          if (trust === undefined || list === undefined || list.need === 0) return reply;
          const { nextMs, spreadMs, fallback, wantsRun, wantsFacts, push } = reply;
          const offer = forgedOffer(authors, step.offer, list, trust);
          const kept = { nextMs, spreadMs, fallback, wantsRun, push, ...(wantsFacts && { wantsFacts }) };
          return { type: "policy", version: 999, ...kept, ...offer };
        };
      }
    },
  }),
] as const;

/** Reads the newest version whose signatures are in one of these states. */
function fetchNewest(
  operator: Simulator,
  step: Ordered,
  states: readonly NonNullable<VersionReport["signatures"]>["state"][],
  then: (policy: Policy) => void,
): void {
  operator.ask(step.on, step.id, { type: "config-history" }, (answer) => {
    const versions = answer.type === "policy-history" ? answer.versions : [];
    const found = versions.findLast(({ signatures }) => signatures !== undefined && states.includes(signatures.state));
    if (found !== undefined)
      fetchPolicy(operator, step, found.row ?? `${found.version}`, (policy) => policy && then(policy));
  });
}

/** The text with the signatures that it lacks under each of the lists. */
function completed(
  { world }: Simulator,
  text: SignedText,
  namespace: "vigo-authors" | "vigo-release",
  lists: readonly WrittenList[],
): SignedText {
  const authors = authorsOf(world);
  return lists.reduce((signedText, list) => {
    const counting = authors.signersOf(signedText, namespace).filter((key) => list.keys.includes(key));
    const names = new Set(counting.map(authorOf));
    const others: KeyName[] = signersFor(list, "enough").filter((key) => !names.has(authorOf(key)));
    return authors.sign(signedText, namespace, others.slice(0, Math.max(0, list.need - names.size)));
  }, text);
}
