/**
 * The form by which a user gives an order in the browser: its fields, the preview of what it would do, the button that
 * confirms it, and finally its result. An order that cannot be undone also makes the user type the name of its subject
 * and sign in again.
 */
import type { JSX, TargetedSubmitEvent } from "preact";
import { useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { pageOrders, type PageOrder } from "../../admin-api/web/page-orders.ts";
import { Cli, State } from "../parts.tsx";
import { printable } from "../printable.ts";
import { session, whyForbidden } from "../session.ts";
import { usePreview, useSending, type Failure, type Field, type OrderDefinition, type Stage } from "./use-order.ts";
import { signInPaths } from "../../admin-api/words.ts";
import { unconfirmedText } from "../../../adapters/wording/unconfirmed-text.ts";
import type { VerbAnswer } from "../../admin-api/verbs.ts";
import { versionHasRival } from "../../../core/protocol/rivals.ts";

interface FormProps<Verb extends PageOrder> {
  readonly order: OrderDefinition<Verb>;
  readonly onClose: () => void;
}

export function OrderForm<Verb extends PageOrder>({ order, onClose }: FormProps<Verb>): JSX.Element {
  const { verb, label, subject = "", fields = [] } = order;
  const [values, setValues] = useState<Readonly<Record<string, string>>>(() =>
    Object.fromEntries(
      fields.flatMap(({ name, initial, choices }) =>
        typeof initial === "function" ? [] : [[name, initial ?? choices?.[0]?.[0] ?? ""]],
      ),
    ),
  );
  const textOf = (name: string): string => {
    const initial = fields.find((field) => field.name === name)?.initial;
    return values[name] ?? (typeof initial === "function" ? initial(value) : "");
  };
  const value = (name: string): string => textOf(name).trim();
  const set = (name: string, text: string): void => setValues((old) => ({ ...old, [name]: text }));
  // `round` is part of the preview's key, so `again` gets a new preview although no field has changed.
  const [round, setRound] = useState(0);
  const again = (): void => setRound((old) => old + 1);
  const whyNoPreview = whyForbidden(verb) ?? incomplete(fields, value);
  const key = JSON.stringify([round, fields.map(({ name }) => value(name))]);
  const { preview, failure } = usePreview(order, value, whyNoPreview === null ? key : null);
  const [stage, confirm] = useSending(verb, again);
  if (stage.is === "done" || stage.is === "unknown") return <Ended order={order} stage={stage} onClose={onClose} />;
  const isEditing = stage.is === "editing";
  // The orders that demand a new sign-in are those that cannot be undone.
  const isFinal = pageOrders[verb] === "new";
  const wantsProof = isEditing && (isFinal || stage.wantsSignIn === true);
  // Such a user signs in again in another tab, and only the server knows whether that has happened.
  const isByProvider = session.value.value?.isByProvider === true;
  const objection = preview === undefined ? null : (order.objection?.(preview.answer) ?? null);
  // Besides the order's own fields, `values` holds `typed`, the subject's name, and `proof`, a token or sign-in link.
  const isConfirmed =
    (!isFinal || value("typed") === subject) && (!wantsProof || isByProvider || value("proof") !== "");
  const isReady = isEditing && preview !== undefined && objection === null && isConfirmed;
  const submit = (event: TargetedSubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    if (!isReady) return;
    set("proof", "");
    void confirm(preview, value("proof"));
  };
  const input = (field: Field): JSX.Element => (
    <Input key={field.name} field={field} set={set} text={textOf(field.name)} isOff={!isEditing} />
  );
  return (
    <form class="order" onSubmit={submit} aria-busy={stage.is === "sending"}>
      {fields.map(input)}
      <div class="preview" aria-live="polite">
        {preview !== undefined && order.preview(preview.answer, value)}
        {failure !== undefined && <Failed failure={failure} fields={fields} retry={again} />}
        {(preview ?? failure) === undefined && <p class="muted">{whyNoPreview ?? "Asking for a preview…"}</p>}
      </div>
      {objection !== null && <State shape="warn">{objection}</State>}
      {incomplete(fields, value) === null && <Cli>{printable(order.command(value))}</Cli>}
      {isFinal && preview !== undefined && input({ name: "typed", label: `Type ${subject} to confirm` })}
      {wantsProof && preview !== undefined && (isByProvider ? <ProviderLink /> : input(proofField))}
      {isEditing && stage.failure !== undefined && failure === undefined && (
        <Failed failure={stage.failure} fields={fields} />
      )}
      {stage.is === "lost" && (
        <p role="alert" class="state gone">
          {lostText}
        </p>
      )}
      <div class="foot">
        <button type="submit" class={isFinal ? "main danger" : "main"} disabled={!isReady}>
          {isEditing ? label : "Sending…"}
        </button>
        <button type="button" onClick={onClose} disabled={stage.is === "sending"}>
          Close
        </button>
      </div>
    </form>
  );
}

function ProviderLink(): JSX.Element {
  return (
    <p>
      First{" "}
      <a href={`${signInPaths.start}?again`} target="_blank" rel="noopener">
        sign in again
      </a>{" "}
      in a new tab, then confirm here.
    </p>
  );
}

const proofField: Field = { name: "proof", label: "Sign in again", hint: "Your token, or a new link of vigocli web." };
const lostText =
  "The connection was lost, and the order may have been carried out. This page keeps asking; it is not done twice.";

/** What is missing for a preview. */
function incomplete(fields: readonly Field[], value: (name: string) => string): string | null {
  for (const { name, label, isOptional, max } of fields) {
    const text = value(name);
    if (text === "" && isOptional !== true) return `Fill in "${label}" to see the preview.`;
    if (max !== undefined && (!/^[1-9]\d*$/u.test(text) || Number(text) > max))
      return `"${label}" is a whole number from 1 to ${max}.`;
  }
  return null;
}

function Input(props: {
  field: Field;
  text: string;
  isOff: boolean;
  set: (name: string, text: string) => void;
}): JSX.Element {
  const { field, text, isOff, set } = props;
  const { name, label, hint, choices, max } = field;
  const id = useId();
  const common = {
    id,
    value: text,
    disabled: isOff,
    "aria-describedby": `${id}-hint`,
    onInput: ({ currentTarget }: { currentTarget: { value: string } }) => set(name, currentTarget.value),
  };
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {choices !== undefined ? (
        <select {...common}>
          {choices.map(([value, words]) => (
            <option key={value} value={value}>
              {words}
            </option>
          ))}
        </select>
      ) : field === proofField ? (
        <input {...common} type="password" autocomplete="current-password" />
      ) : (
        <input
          {...common}
          inputMode={max === undefined ? "text" : "numeric"}
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
        />
      )}
      <small id={`${id}-hint`} class="muted">
        {hint}
      </small>
    </div>
  );
}

/**
 * Shows why a preview or order failed. The text for AUTHOR_NEEDED leads up to the command that the form shows below.
 */
function Failed(props: { failure: Failure; fields: readonly Field[]; retry?: () => void }): JSX.Element {
  const { failure, fields, retry } = props;
  // The refusal of a value begins with the name that its field has in the API.
  const labelOf = (name: string): string => fields.find((field) => field.name === name)?.label ?? name;
  if (failure !== "unreachable" && failure.code === "AUTHOR_NEEDED")
    return <p role="alert">Authors sign this policy, and a page cannot sign. On the machine of an author, run:</p>;
  return (
    <p role="alert">
      {failure === "unreachable" ? (
        <State shape="gone">The server cannot be reached.</State>
      ) : (
        <>
          <State shape="fail">{failure.code}</State> {failure.message.replace(/^\w+(?=: )/u, labelOf)}
          {failure.next !== undefined && ` Next: ${failure.next}.`}
        </>
      )}{" "}
      {retry !== undefined && (
        <button type="button" class="plain" onClick={retry}>
          Retry
        </button>
      )}
    </p>
  );
}

function Unconfirmed({ verb, answer }: { verb: PageOrder; answer: VerbAnswer<PageOrder> }): JSX.Element | null {
  const rival = "rivals" in answer ? versionHasRival(answer.rivals) : null;
  const trouble = "unconfirmed" in answer ? unconfirmedText(verb, answer.unconfirmed) : rival;
  if (trouble === null) return null;
  const { message, next } = trouble;
  return (
    <p>
      <State shape="warn">Not confirmed:</State> {message} Next: {next}.
    </p>
  );
}

function Ended<Verb extends PageOrder>({
  order,
  stage,
  onClose,
}: FormProps<Verb> & { stage: Stage<Verb> }): JSX.Element {
  const result = useRef<HTMLDivElement>(null);
  // A plain effect waits for the next frame. It would never run if the result were closed before that.
  useLayoutEffect(() => {
    result.current?.focus();
    // When the result is closed, leave a page whose subject the order has removed.
    return () => void (order.leadsTo !== undefined && location.assign(order.leadsTo));
  }, []);
  return (
    <div class="order">
      <div class="preview" role="status" tabIndex={-1} ref={result}>
        {stage.is === "done" ? (
          <>
            {order.done(stage.answer)}
            <Unconfirmed verb={order.verb} answer={stage.answer} />
          </>
        ) : (
          <p>
            <State shape="warn">It is not known whether the order was carried out:</State> the server restarted, or the
            session ended. Look into the <a href="/audit">audit log</a> before you give it again.
          </p>
        )}
      </div>
      <div class="foot">
        <button type="button" onClick={onClose}>
          Close
        </button>
      </div>
    </div>
  );
}
