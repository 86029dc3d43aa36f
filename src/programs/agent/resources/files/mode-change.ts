/** Modes as chmod takes them: octal, or changes such as `go-w` and `u=rwX,go=rX`. */
const classes: Readonly<Record<string, number>> = { u: 0o4700, g: 0o2070, o: 0o1007, a: 0o7777 };
const letters: Readonly<Record<string, number>> = { r: 0o444, w: 0o222, x: 0o111, s: 0o6000, t: 0o1000 };
const executable = 0o111;
const setIds = 0o6000;

/** The mode after a change that `modeChange` of the kind accepts. `X` is `x` for folders and for what has any `x`. */
export function changedMode(mode: number, change: string, isFolder: boolean): number {
  if (/^\d/u.test(change)) return Number.parseInt(change, 8);
  return change.split(",").reduce((before, clause) => {
    const [who = "", sign, what = ""] = clause.split(/([-+=])/u);
    const hasX = isFolder || (before & executable) !== 0;
    const mask = bitsOf(who, classes);
    const bits = mask & bitsOf(what.replaceAll("X", hasX ? "x" : ""), letters);
    if (sign === "-") return before & ~bits;
    // As with chmod, `=` leaves a folder the bit by which it passes its group on.
    return (sign === "+" ? before : before & ~(isFolder ? mask & ~setIds : mask)) | bits;
  }, mode);
}

function bitsOf(text: string, table: Readonly<Record<string, number>>): number {
  return text.split("").reduce((bits, letter) => bits | (table[letter] ?? 0), 0);
}
