/** Schedules of cron jobs by crontab(5). Cron ignores a whole file with an invalid one. */

const words = /^@(reboot|yearly|annually|monthly|weekly|daily|midnight|hourly)$/u;
const months = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
const days = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"];

interface Field {
  readonly first: number;
  readonly last: number;
  /** Names of its values, from `first` on. */
  readonly names: readonly string[];
}

const fields: readonly Field[] = [
  { first: 0, last: 59, names: [] },
  { first: 0, last: 23, names: [] },
  { first: 1, last: 31, names: [] },
  { first: 1, last: 12, names: months },
  { first: 0, last: 7, names: days },
];

/** Minute, hour, day, month and weekday, or a word such as `@daily`. */
export function isSchedule(text: string): boolean {
  if (words.test(text)) return true;
  const parts = text.split(/[ \t]+/u);
  return parts.length === fields.length && fields.every((field, at) => isList(parts[at] ?? "", field));
}

/** `*`, a value or a range of them, several with commas between; after `*` and a range a step. */
function isList(text: string, field: Field): boolean {
  return text.split(",").every((part) => {
    const [, from = "", to, step] = /^(\*|[0-9a-z]+)(?:-([0-9a-z]+))?(?:\/(\d{1,4}))?$/iu.exec(part) ?? [];
    if (Number(step ?? 1) < 1) return false;
    if (from === "*") return to === undefined;
    const low = valueOf(from, field);
    return to === undefined ? step === undefined && !Number.isNaN(low) : low <= valueOf(to, field);
  });
}

function valueOf(text: string, { first, last, names }: Field): number {
  const named = names.indexOf(text.toLowerCase());
  const value = named >= 0 ? first + named : /^\d{1,2}$/u.test(text) ? Number(text) : NaN;
  return value >= first && value <= last ? value : NaN;
}
