/** The entry of /etc/fstab for one folder. */
import { Refused } from "../../../../adapters/os/refused.ts";
import { fstabPath } from "../../../../core/policy/kinds/mount.ts";
import { ok, type CheckResult, type ResourceContext } from "../context.ts";
import { editedFile } from "../lines/edited-file.ts";
import { inBytes } from "../lines/text-lines.ts";
import { optionsIn, unescaped, type Mount } from "./mounting.ts";

export interface FstabEntry {
  /** Null if the file has none. */
  readonly stored: Mount | null;
  /** The change that leaves this entry, or with null none. An entry that stays keeps its place and its two numbers. */
  readonly store: (mount: Mount | null) => CheckResult;
}

/** The types whose devices are checked at the start of the machine. */
const checkedTypes = /^(?:ext[234]|vfat|f2fs)$/u;

/** Throws `Refused` (MOUNT_CONFLICT) if the file has several. */
export function fstabEntry(path: string, ctx: ResourceContext): FstabEntry {
  const { lines, withLines } = editedFile(fstabPath, ctx);
  const found = lines.flatMap(({ text, end }, at) => {
    const fields = Buffer.from(text, "latin1")
      .toString()
      .trim()
      .split(/[ \t]+/u)
      .map(unescaped);
    const [device = "", folder = "", type = "auto", options = "defaults", ...numbers] = fields;
    const isMeant = !device.startsWith("#") && folder.replace(/(?<=.)\/+$/u, "") === path;
    return isMeant ? [{ at, end, numbers, mount: { device, type, options: optionsIn(options) } }] : [];
  });
  const [entry, second] = found;
  if (second !== undefined) {
    const message = `Lines ${found.map(({ at }) => at + 1).join(", ")} of ${fstabPath} all name this folder; keep one.`;
    throw new Refused({ code: "MOUNT_CONFLICT", message, value: path });
  }
  const store: FstabEntry["store"] = (mount) => {
    if (mount === null) return entry === undefined ? ok : withLines(lines.toSpliced(entry.at, 1));
    if (entry !== undefined && isSameMount(mount, entry.mount)) return ok;
    const { device, type, options } = mount;
    const numbers =
      entry?.mount.type === type
        ? entry.numbers
        : ["0", checkedTypes.test(type) && !options.includes("loop") ? "2" : "0"];
    const text = inBytes([device, path, type, options.join(",") || "defaults", ...numbers].map(escaped).join(" "));
    if (entry !== undefined) return withLines(lines.with(entry.at, { text, end: entry.end }));
    // `mount -a` goes from the top, so an entry stands above those in its folder.
    const inner = lines.findIndex((line) =>
      /^\s*[^#\s]\S*\s+(\S+)/u.exec(line.text)?.[1]?.startsWith(inBytes(`${escaped(path)}/`)),
    );
    return withLines(lines.toSpliced(inner < 0 ? lines.length : inner, 0, { text, end: "\n" }));
  };
  return { stored: entry?.mount ?? null, store };
}

export function isSameMount(one: Mount, other: Mount): boolean {
  const optionsOf = ({ options }: Mount): string => options.filter((option) => option !== "defaults").join(",");
  return one.device === other.device && one.type === other.type && optionsOf(one) === optionsOf(other);
}

function escaped(field: string): string {
  return field.replaceAll(/[ \t\n\\]/gu, (mark) => `\\${(mark.codePointAt(0) ?? 0).toString(8).padStart(3, "0")}`);
}
