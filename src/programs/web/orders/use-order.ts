/**
 * The hooks behind a form that gives an order from the browser, such as a drain. While the user edits the form, a dry
 * run of the order is shown as its preview. On confirmation the order is sent with the id of that preview, its "plan".
 * The server carries out each plan only once, so an order that got no answer can safely be sent again.
 *
 *   editing --confirmed--> sending --answer--> done      --refused--> editing, with a new preview
 *                             '--no answer--> lost: the same order is sent again until an answer comes
 */
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type { PageOrder } from "../../admin-api/web/page-orders.ts";
import type { VerbAnswer, VerbInput } from "../../admin-api/verbs.ts";
import { post, RefusedByServer, signIn } from "../ask.ts";
import { feed, askAllAgain, pause } from "../live.ts";

/** Gives the value of the field with this name. */
export type Values = (name: string) => string;

export interface Field {
  readonly name: string;
  readonly label: string;
  /** A function follows the other fields, until the user types into this one. */
  readonly initial?: string | ((value: Values) => string);
  readonly hint?: string;
  readonly isOptional?: true;
  /** The largest value, if the field takes a whole number from 1. */
  readonly max?: number;
  /** The first is chosen unless there is an initial one. */
  readonly choices?: readonly (readonly [value: string, text: string])[];
}

/** Describes the form of one order. `OrderForm` renders it. */
export interface OrderDefinition<Verb extends PageOrder> {
  readonly verb: Verb;
  /** The text of its buttons. */
  readonly label: string;
  /** The name of what it is about. The user types it to confirm an order that cannot be undone. */
  readonly subject?: string;
  /** Why it cannot be given now. */
  readonly off?: string | null;
  readonly fields?: readonly Field[];
  readonly input: (value: Values) => VerbInput<Verb> | Promise<VerbInput<Verb>>;
  /** The same order as a command line of vigocli, to copy. */
  readonly command: (value: Values) => string;
  readonly preview: (answer: VerbAnswer<Verb>, value: Values) => ComponentChildren;
  /** Why this preview cannot be confirmed. */
  readonly objection?: (answer: VerbAnswer<Verb>) => string | null;
  /** What to show after the order was carried out. */
  readonly done: (answer: VerbAnswer<Verb>) => ComponentChildren;
  /** Where to go afterwards, when the subject of this page is gone. */
  readonly leadsTo?: string;
}

export interface Preview<Verb extends PageOrder> {
  readonly plan: string;
  readonly input: object;
  readonly answer: VerbAnswer<Verb>;
}

/** A refusal, or no answer. */
export type Failure = RefusedByServer | "unreachable";

export type Stage<Verb extends PageOrder> =
  | { readonly is: "editing"; readonly failure?: Failure; readonly wantsSignIn?: boolean }
  | { readonly is: "sending" | "lost" }
  /** The answer was lost, and a retry cannot tell the outcome: the server forgot the plan, or the session ended. */
  | { readonly is: "unknown" }
  | { readonly is: "done"; readonly answer: VerbAnswer<Verb> };

/** A new preview is asked for only after the user has stopped typing for this long. */
const typingMs = 250;
const retryMs = 2_000;

function failureOf(caught: unknown): Failure {
  return caught instanceof RefusedByServer ? caught : "unreachable";
}

/**
 * The dry run of the order with the form's current values. It is repeated whenever `key` changes, and not made while
 * `key` is null. A result that belongs to an earlier key is never returned.
 */
export function usePreview<Verb extends PageOrder>(
  order: OrderDefinition<Verb>,
  value: Values,
  key: string | null,
): { readonly preview?: Preview<Verb>; readonly failure?: Failure } {
  const [last, setLast] = useState<{ key: string; preview?: Preview<Verb>; failure?: Failure } | null>(null);
  useEffect(() => {
    if (key === null) return undefined;
    let isCurrent = true;
    const look = async (): Promise<void> => {
      try {
        const plan = crypto.randomUUID();
        const input = await order.input(value);
        const answer = await post(order.verb, { ...input, dryRun: true }, plan);
        if (isCurrent) setLast({ key, preview: { plan, input, answer } });
      } catch (caught) {
        if (isCurrent) setLast({ key, failure: failureOf(caught) });
      }
    };
    const timer = setTimeout(() => void look(), last === null ? 0 : typingMs);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [key]);
  return last?.key === key ? last : {};
}

/**
 * Returns the stage of the order, and the function that confirms a preview. If that function's `proof` is not empty, it
 * is a token or a sign-in link with which the user is signed in again first. `onSpent` is called after a refusal that
 * calls for a new preview.
 */
export function useSending<Verb extends PageOrder>(
  verb: Verb,
  onSpent: () => void,
): readonly [Stage<Verb>, (preview: Preview<Verb>, proof: string) => Promise<void>] {
  const [stage, setStage] = useState<Stage<Verb>>({ is: "editing" });
  const isShown = useRef(true);
  useEffect(() => () => void (isShown.current = false), []);
  const deliver = async ({ input, plan }: Preview<Verb>): Promise<Stage<Verb>> => {
    for (let wasLost = false; isShown.current; wasLost = true) {
      try {
        return { is: "done", answer: await post(verb, input, plan) };
      } catch (failure) {
        if (failure instanceof RefusedByServer) {
          if (wasLost && (failure.code === "UNAUTHORISED" || failure.code === "PLAN_UNKNOWN")) break;
          const wantsSignIn = failure.code === "UNAUTHORISED" || failure.code === "SIGN_IN_AGAIN";
          if (!wantsSignIn) onSpent();
          return { is: "editing", failure, wantsSignIn };
        }
        setStage({ is: "lost" });
        await pause(retryMs);
      }
    }
    return { is: "unknown" };
  };
  const confirm = async (preview: Preview<Verb>, proof: string): Promise<void> => {
    setStage({ is: "sending" });
    try {
      if (proof !== "") await feed.duringSignIn(() => signIn(proof));
    } catch (caught) {
      return setStage({ is: "editing", failure: failureOf(caught), wantsSignIn: true });
    }
    setStage(await deliver(preview));
    askAllAgain();
  };
  return [stage, confirm];
}
