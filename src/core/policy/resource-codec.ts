/** The bytes of resources: each kind with its fields, in the order and with the numbers that they keep for ever. */
import { Malformed } from "../kernel/bytes.ts";
import type { Codec, Fields } from "./fields.ts";
import { listOf, nullable, textOf } from "./fields.ts";
import { growingCodec } from "./later-fields.ts";
import type { GrowingCodec, KindForm, LaterField } from "./later-fields.ts";
import type { Ensure, Resource } from "./resource.ts";
import { resourceLimits } from "./resource.ts";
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
const seconds: Codec<number> = {
  write: (to, value) => to.varint(value),
  read: (from) => {
    const value = from.varint();
    if (value > timeoutS) throw new Malformed("a time out of bounds");
    return value;
  },
};

const related = { dependsOn: listOf(text, relations), notify: listOf(text, relations) };
const owned = { mode: nullable(text), owner: nullable(text), group: nullable(text) };

type Of<K extends Resource["kind"]> = Omit<Extract<Resource, { kind: K }>, "kind">;
/** Fields that may be missing are those that came later. */
type LaterNames<T> = { [K in keyof T]-?: undefined extends T[K] ? K : never }[keyof T];
interface Form<K extends Resource["kind"]> {
  readonly fields: Fields<Omit<Of<K>, LaterNames<Of<K>>>>;
  readonly later: { readonly [Name in LaterNames<Of<K>>]: LaterField };
}

/** Kinds are numbered by their place here, so new ones go to the end. `fields` are frozen; new ones are `later`. */
const forms: { readonly [K in Resource["kind"]]: Form<K> } = {
  file: {
    fields: { path: text, ensure, content, ...owned, ...related },
    later: {
      check: { number: 1, level: 2, codec: text },
      source: { number: 2, level: 3, codec: fileSource },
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
    },
  },
  command: {
    fields: {
      ...{ name: text, run: text, unless: nullable(text), onlyIf: nullable(text), creates: nullable(text) },
      ...{ cwd: nullable(text), timeoutS: seconds, refreshOnly: flag, ...related },
    },
    later: {},
  },
  package: {
    fields: { name: text, ensure, version: nullable(text), ...related },
    later: { mayRemove: { number: 1, level: 2, codec: listOf(text, removals) } },
  },
  service: { fields: { name: text, running: nullable(flag), enabled: nullable(flag), ...related }, later: {} },
  cron: { fields: { name: text, ensure, schedule: text, user: text, command: text, ...related }, later: {} },
};

export const resource: GrowingCodec<Resource> = growingCodec<Resource>(
  forms as { readonly [K in Resource["kind"]]: KindForm },
  contentBytes,
);
