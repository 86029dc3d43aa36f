/** The bytes of resources: each kind with its fields, in the order and with the numbers that they keep for ever. */
import { Malformed } from "../kernel/bytes.ts";
import { listOf, nullable, textOf, type Codec, type Fields } from "./fields.ts";
import { envoyVariables } from "./fill.ts";
import { growingCodec, type GrowingCodec, type KindForm, type LaterField } from "./later-fields.ts";
import { policyLimits } from "./policy.ts";
import { resourceLimits, type Ensure, type Resource } from "./resource.ts";
import { fileSource } from "./file-source.ts";

const { textBytes, contentBytes, relations, removals, timeoutS } = resourceLimits;
const text = textOf(textBytes);
const content = textOf(contentBytes);
const flag: Codec<boolean> = {
  write: (to, value) => to.byte(value ? 1 : 0),
  read: (from) => from.oneOf([false, true]),
};
/** Of a later field that says one thing only, and is left out else. */
const said: Codec<true> = {
  write: (to) => to.byte(0),
  read: (from) => from.oneOf([true] as const),
};
const ensure: Codec<Ensure> = {
  write: (to, value) => to.byte(value === "absent" ? 0 : 1),
  read: (from) => from.oneOf<Ensure>(["absent", "present"]),
};
const upTo = (most: number, what: string): Codec<number> => ({
  write: (to, value) => to.varint(value),
  read: (from) => {
    const value = from.varint();
    if (value > most) throw new Malformed(`${what} out of bounds`);
    return value;
  },
});
const seconds = upTo(timeoutS, "a time");
const accountNumber = upTo(resourceLimits.accountNumber, "a uid or gid");
/** Those of a crate, of a line and of the machine. */
const ofVariables = listOf(text, 2 * policyLimits.variables + envoyVariables.length);

const related = { dependsOn: listOf(text, relations), notify: listOf(text, relations) };
const owned = { mode: nullable(text), owner: nullable(text), group: nullable(text) };
const secrets = { number: 7, level: 4, codec: ofVariables };
const wholeCheck = { number: 8, level: 5, codec: text };
const account = {
  name: { number: 1, level: 3, codec: text, isRequired: true },
  ensure: { number: 2, level: 3, codec: ensure, isRequired: true },
  dependsOn: { number: 3, level: 3, codec: related.dependsOn, isRequired: true },
  notify: { number: 4, level: 3, codec: related.notify, isRequired: true },
  system: { number: 5, level: 3, codec: said },
};

type Of<K extends Resource["kind"]> = Omit<Extract<Resource, { kind: K }>, "kind">;
/** Fields that may be missing are those that came later. */
type LaterNames<T> = { [K in keyof T]-?: undefined extends T[K] ? K : never }[keyof T];
interface Form<K extends Resource["kind"]> {
  readonly fields: Fields<Omit<Of<K>, LaterNames<Of<K>>>>;
  readonly later: { readonly [Name in LaterNames<Of<K>>]: LaterField };
}
/** Of a kind that came later. */
interface LaterForm<K extends Resource["kind"]> {
  readonly fields: Fields<object>;
  readonly later: { readonly [Name in keyof Of<K>]-?: LaterField };
}

/** Kinds are numbered by their place here, so new ones go to the end. `fields` are frozen; new ones are `later`. */
const forms: { readonly [K in Resource["kind"]]: K extends "user" | "group" ? LaterForm<K> : Form<K> } = {
  file: {
    fields: { path: text, ensure, content, ...owned, ...related },
    later: {
      check: { number: 1, level: 2, codec: text },
      source: { number: 2, level: 3, codec: fileSource },
      template: { number: 4, level: 3, codec: ofVariables },
      values: { number: 5, level: 3, codec: ofVariables },
      notations: { number: 10, level: 5, codec: ofVariables },
      inPlace: { number: 6, level: 3, codec: said },
      secrets,
      wholeCheck,
    },
  },
  directory: { fields: { path: text, ensure, ...owned, ...related }, later: {} },
  symlink: { fields: { path: text, ensure, target: text, ...related }, later: {} },
  line: {
    fields: { path: text, ensure, line: text, replaces: nullable(text), ...related },
    later: {
      multiple: { number: 1, level: 2, codec: said },
      after: { number: 2, level: 2, codec: text },
      before: { number: 3, level: 2, codec: text },
      check: { number: 4, level: 2, codec: text },
      section: { number: 5, level: 3, codec: text },
      inPlace: { number: 6, level: 3, codec: said },
      secrets,
      wholeCheck,
      continued: { number: 9, level: 5, codec: flag },
    },
  },
  command: {
    fields: {
      name: text,
      run: text,
      unless: nullable(text),
      onlyIf: nullable(text),
      creates: nullable(text),
      cwd: nullable(text),
      timeoutS: seconds,
      refreshOnly: flag,
      ...related,
    },
    later: { env: { number: 1, level: 4, codec: listOf(text, policyLimits.variables) }, secrets },
  },
  package: {
    fields: { name: text, ensure, version: nullable(text), ...related },
    later: {
      mayRemove: { number: 1, level: 2, codec: listOf(text, removals) },
      hold: { number: 2, level: 3, codec: flag },
    },
  },
  service: { fields: { name: text, running: nullable(flag), enabled: nullable(flag), ...related }, later: {} },
  cron: { fields: { name: text, ensure, schedule: text, user: text, command: text, ...related }, later: {} },
  user: {
    fields: {},
    later: {
      ...account,
      uid: { number: 6, level: 3, codec: accountNumber },
      group: { number: 7, level: 3, codec: text },
      groups: { number: 8, level: 3, codec: listOf(text, resourceLimits.groups) },
      home: { number: 9, level: 3, codec: text },
      shell: { number: 10, level: 3, codec: text },
      comment: { number: 11, level: 3, codec: text },
      authorizedKeys: { number: 12, level: 3, codec: listOf(text, resourceLimits.keys) },
      exclusiveKeys: { number: 13, level: 3, codec: said },
    },
  },
  group: { fields: {}, later: { ...account, gid: { number: 6, level: 3, codec: accountNumber } } },
};

export const resource: GrowingCodec<Resource> = growingCodec<Resource>(
  forms as { readonly [K in Resource["kind"]]: KindForm },
  // A list of texts may be longer than any content.
  policyLimits.catalogBytes,
);
