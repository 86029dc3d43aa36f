/** Checks that stored JSON has the form that its reader expects. Unknown names pass, since a later release may add some. */

export type Form<Value> = (value: unknown) => value is Value;

export const isText: Form<string> = (value) => typeof value === "string";
export const isFlag: Form<boolean> = (value) => typeof value === "boolean";
export const isCount: Form<number> = (value): value is number => Number.isSafeInteger(value) && Number(value) >= 0;

/** Times and rates may have fractions. */
export const isNumber: Form<number> = (value) => typeof value === "number";

/** A key, a hostname or a word whose spelling is not checked again, since another release may have allowed more. */
export function textForm<Text extends string = never>(): Form<Text> {
  return (value): value is Text => isText(value);
}

/** The id of a bolt, an envoy or a row. */
export function idForm<Id extends string>(): Form<Id> {
  return (value): value is Id => isText(value) && /^[0-9a-f]{64}$/u.test(value);
}

export function wordForm<const Word>(words: readonly Word[]): Form<Word> {
  return (value): value is Word => words.some((word) => word === value);
}

export function optionalForm<Value>(form: Form<Value>): Form<Value | undefined> {
  return (value) => value === undefined || form(value);
}

export function nullableForm<Value>(form: Form<Value>): Form<Value | null> {
  return (value) => value === null || form(value);
}

export function eitherForm<Value>(forms: readonly Form<Value>[]): Form<Value> {
  return (value): value is Value => forms.some((form) => form(value));
}

/** Further items pass, as unknown names do. */
export function tupleForm<Value extends readonly unknown[]>(items: {
  readonly [At in keyof Value]: Form<Value[At]>;
}): Form<Value> {
  return (value): value is Value => Array.isArray(value) && items.every((form, at) => form(value[at]));
}

export function listForm<Item>(item: Form<Item>): Form<Item[]> {
  return (value) => Array.isArray(value) && value.every(item);
}

/** The type checker demands a form for each field. */
export function recordForm<Value>(fields: { readonly [Name in keyof Value]-?: Form<Value[Name]> }): Form<Value> {
  const forms = Object.entries<Form<unknown>>(fields);
  return (value): value is Value =>
    typeof value === "object" && value !== null && forms.every(([name, form]) => form(Reflect.get(value, name)));
}

/** Undefined if the text is no JSON, or has another form. */
export function parseAs<Value>(form: Form<Value>, text: string): Value | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return form(value) ? value : undefined;
  } catch {
    return undefined;
  }
}
