/** Finds lines by the regular expressions of a `line` resource. It is loaded only for a resource that has one. */
import { isUtf8 } from "node:buffer";
import { groupFault, linePattern, withGroups, type LinePattern } from "../../../../adapters/os/line-pattern.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import { patternFields } from "../../../../core/policy/kinds/files.ts";
import type { LineResource, Resource } from "../../../../core/policy/resource.ts";
import { isComment } from "./line-continuation.ts";
import { isSshFile } from "./line-place.ts";
import type { LinePart } from "./line-section.ts";
import { inBytes, type TextLine } from "./text-lines.ts";

/** The size of the expressions times the bytes of the file. That many steps take seconds at worst. */
const stepsMax = 100_000_000;

export class LineSearch {
  readonly #resource: LineResource;
  readonly #patterns = new Map<(typeof patternFields)[number], LinePattern>();
  readonly #matching = new Map<string, boolean>();

  /** Throws `Refused` (LINE_BAD). */
  constructor(resource: LineResource) {
    this.#resource = resource;
    for (const field of patternFields) {
      const value = resource[field];
      if (value === undefined) continue;
      const pattern = linePattern(value);
      if (typeof pattern === "string") throw new Refused({ code: "LINE_BAD", message: pattern, value });
      const message = field === "regexp" && resource.backrefs === true ? groupFault(resource.line, pattern) : null;
      if (message !== null) throw new Refused({ code: "LINE_BAD", message, value });
      this.#patterns.set(field, pattern);
    }
  }

  /** Throws `Refused` (FILE_TOO_LARGE) unless a file of this size can be searched in bounded time. */
  requireBounded(bytes: number): void {
    const size = [...this.#patterns.values()].reduce((sum, one) => sum + one.programSize(), 0);
    if (size * bytes <= stepsMax) return;
    const message = `So large a regular expression searches at most ${Math.floor(stepsMax / size)} bytes; shorten it.`;
    throw new Refused({ code: "FILE_TOO_LARGE", message, value: this.#resource.path });
  }

  matches(text: string): boolean {
    const has = (field: "regexp" | "except"): boolean => this.#patterns.get(field)?.test(decoded(text)) === true;
    return this.#matching.getOrInsertComputed(text, () => has("regexp") && !has("except"));
  }

  /**
   * Those of the matching lines that are to be replaced, chosen so that the next run finds nothing to do. A setting comes
   * before a comment that shows it. `isThere`: the file has the wanted line.
   */
  chosen<T extends { readonly line: TextLine }>(matching: readonly T[], isThere: boolean): readonly T[] {
    const { regexp, multiple, line, path } = this.#resource;
    if (regexp === undefined || multiple === true) return matching;
    const settings = matching.filter((one) => !isComment(one.line.text));
    if (settings.length === 0) return isThere ? [] : matching.slice(-1);
    // Each run would replace one more of them.
    if (isComment(line) || !this.matches(inBytes(line))) return settings;
    return isSshFile(path) ? settings.slice(0, 1) : settings.slice(-1);
  }

  /** Where a new line goes in its part of the file. Throws `Refused` (LINE_UNCLEAR). */
  placeIn(lines: readonly TextLine[], part: LinePart, catalog: readonly Resource[]): number {
    const { insertAfter, insertBefore, path, section, after, before } = this.#resource;
    const pattern = this.#patterns.get("insertAfter") ?? this.#patterns.get("insertBefore");
    if (pattern === undefined || insertAfter === "EOF") return part.at;
    const isAnchor = ({ text }: TextLine): boolean => pattern.test(decoded(text));
    const anchor =
      insertBefore === "BOF"
        ? lines.findIndex((_line, at) => part.has(at))
        : lines.findLastIndex((line, at) => part.has(at) && isAnchor(line));
    if (anchor < 0 && insertAfter !== undefined && (section ?? after ?? before) === undefined && lines.some(isAnchor)) {
      const message = "`insert_after` matches only where a line does not hold for all; name that part with `section`.";
      throw new Refused({ code: "LINE_UNCLEAR", message, value: path });
    }
    if (anchor < 0) return part.at;
    if (insertAfter === undefined) return anchor;
    // Several lines with one place stand in the order of the policy.
    const placed = catalog.flatMap((one) =>
      one.kind === "line" && one.path === path && one.insertAfter === insertAfter ? inBytes(one.line) : [],
    );
    let at = anchor + 1;
    while (part.has(at) && placed.includes(lines[at]?.text ?? "")) at++;
    return at;
  }

  /** What `backrefs` makes of a line. Throws `Refused` (LINE_BAD) if the next run would change it again. */
  rewritten(text: string): string {
    const once = this.#expanded(text);
    if (once === text || this.#expanded(once) === once) return once;
    const message =
      "Every run would rewrite the line again, so nothing was changed; match a finished one with `except`.";
    throw new Refused({ code: "LINE_BAD", message, value: this.#resource.regexp ?? "" });
  }

  #expanded(text: string): string {
    const characters = decoded(text);
    const found = this.matches(text) ? this.#patterns.get("regexp")?.matcher(characters) : undefined;
    if (found?.find() !== true) return text;
    return withGroups(inBytes(this.#resource.line), (group) => {
      const part = found.group(group) ?? "";
      return characters === text ? part : inBytes(part);
    });
  }
}

/** The characters of a line. One that is not in UTF-8 is read as Latin-1. */
function decoded(text: string): string {
  const bytes = Buffer.from(text, "latin1");
  return isUtf8(bytes) ? bytes.toString() : text;
}
