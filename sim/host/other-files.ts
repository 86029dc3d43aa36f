/** Puts what other files say into a scenario: the scenario that it `extends`, and the `config` of its bolts. */
import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { dirname, isAbsolute, join, relative, resolve } from "node:path";
import { decodeText } from "../../src/adapters/input/text.ts";
import { textProblem, type Path, type Problem } from "../../src/adapters/yaml/problem.ts";
import type { Include, PlacedComplaint } from "../scenario/load.ts";
import { readServerSettings, withServerSettings, type ServerSettings } from "./server-settings.ts";

type Fields = Readonly<Record<string, unknown>>;
type OpenBase = (
  path: string,
) => { readonly content: object; readonly warnings: readonly Problem[] } | readonly Problem[];

/** They say what one file is for. */
const notInherited: ReadonlySet<string> = new Set(["name", "about", "rules", "catches", "stacks_in"]);
const addedUp = ["steps", "expect"] as const;
const stateKeys: ReadonlySet<string> = new Set(["when", "always", "never", "sometimes", "finally", "expect"]);
const configBytesMax = 1_048_576;

export class OtherFiles {
  /** What is wrong or odd in the other files. */
  readonly problems: Problem[] = [];
  readonly warnings: Problem[] = [];
  /** The content that names no other file any more; null if the scenario never did. */
  whole: object | null = null;
  readonly #chain: readonly string[];
  readonly #openBase: OpenBase;
  readonly #complaints: PlacedComplaint[] = [];

  /** `chain` ends with the scenario's own file, after those that extend it. */
  constructor(chain: readonly string[], openBase: OpenBase) {
    this.#chain = chain;
    this.#openBase = openBase;
  }

  include(content: unknown): ReturnType<Include> {
    const { extends: named, ...own } = fieldsOf(content);
    const configs = Object.entries(fieldsOf(fieldsOf(own["bolts"])["each"])).flatMap(([bolt, settings]) => {
      const { config } = fieldsOf(settings);
      return typeof config === "string" ? [[bolt, config] as const] : [];
    });
    if (typeof named !== "string" && configs.length === 0) return { content, asWritten: (path) => path };
    // A content may be validated twice.
    for (const list of [this.problems, this.warnings, this.#complaints]) list.length = 0;
    if (named !== undefined && typeof named !== "string") this.#complain(["extends"], "Name one file.");
    const base = typeof named === "string" ? this.#base(named, own) : {};
    const servers = new Map(configs.flatMap(([bolt, config]) => this.#server(bolt, config)));
    if (this.#complaints.length > 0) return { complaints: this.#complaints };
    const { bolts: written = {} } = own;
    const bolts = isMap(written)
      ? withServerSettings(written, fieldsOf(base["bolts"]), servers, this.warnings)
      : written;
    const lists = addedUp.flatMap((key) =>
      Array.isArray(own[key]) ? [[key, [...listOf(base[key]), ...listOf(own[key])]] as const] : [],
    );
    this.whole = { name: own["name"], ...merged(base, { ...own, bolts }), ...Object.fromEntries(lists) };
    return {
      content: this.whole,
      asWritten(path) {
        const [key = "", index, ...rest] = path;
        if (typeof named === "string" && key in base && !(key in own)) return ["extends"];
        if (typeof index !== "number") return path;
        const ownIndex = index - (addedUp.some((one) => one === key) ? listOf(base[key]).length : 0);
        return ownIndex < 0 ? ["extends"] : [key, ownIndex, ...rest];
      },
    };
  }

  #base(named: string, own: Fields): Fields {
    const path = this.#pathOf(named, ["extends"]);
    if (path === null) return {};
    if (this.#chain.some((file) => realpathSync(file) === realpathSync(path))) {
      this.#complain(["extends"], `These files extend each other in a circle: ${[...this.#chain, path].join(", ")}.`);
      return {};
    }
    const opened = this.#openBase(path);
    if (!("content" in opened)) return this.#refuseFor(opened, ["extends"], named);
    this.warnings.push(...opened.warnings);
    const base = fieldsOf(opened.content);
    const from = stacksPlace(path, base);
    const to = stacksPlace(this.#chain.at(-1) ?? "", own);
    const published = listOf(base["steps"])
      .map(fieldsOf)
      .filter((step) => step["do"] === "publish");
    const folders = new Set(published.map(({ stacks }) => stacks));
    /** A folder is named as seen from this file, by the steps that publish it and by states. */
    const moved = (holder: unknown): Fields => {
      const fields = fieldsOf(holder);
      const keys = "do" in fields ? (published.includes(fields) ? ["stacks"] : []) : ["gives", "version"];
      const entries = Object.entries(fields).map(([key, value]) => {
        if (stateKeys.has(key) && isMap(value)) return [key, moved(value)] as const;
        const isFolder = keys.includes(key) && typeof value === "string" && folders.has(value);
        return [key, isFolder && from !== to ? relative(to, resolve(from, value)) || "." : value] as const;
      });
      return Object.fromEntries(entries);
    };
    const kept = Object.entries(base).filter(([key]) => !notInherited.has(key));
    return Object.fromEntries(
      kept.map(([key, value]) => [key, addedUp.some((one) => one === key) ? listOf(value).map(moved) : value]),
    );
  }

  #server(bolt: string, named: string): (readonly [string, ServerSettings])[] {
    const place = ["bolts", "each", bolt, "config"];
    const path = this.#pathOf(named, place);
    if (path === null) return [];
    if (statSync(path).size > configBytesMax) this.#complain(place, "This is too large for a server.yaml.", named);
    else {
      const text = decodeText(readFileSync(path));
      const read =
        typeof text === "string" ? readServerSettings(text, path, bolt) : [textProblem("CONFIG_INVALID", path, text)];
      if ("own" in read) return [[bolt, read]];
      this.#refuseFor(read, place, named);
    }
    return [];
  }

  #pathOf(named: string, place: Path): string | null {
    const path = isAbsolute(named) ? named : join(dirname(this.#chain.at(-1) ?? ""), named);
    if (existsSync(path) && statSync(path).isFile()) return path;
    this.#complain(place, `There is no file ${path}; name it as seen from the scenario's file.`, named);
    return null;
  }

  #refuseFor(problems: readonly Problem[], place: Path, named: string): Fields {
    this.problems.push(...problems);
    this.#complain(place, "This file has the problems above.", named);
    return {};
  }

  #complain(path: Path, message: string, value?: string): void {
    this.#complaints.push({ path, message, ...(value !== undefined && { value }) });
  }
}

function stacksPlace(file: string, { stacks_in: place }: Fields): string {
  return resolve(dirname(file), typeof place === "string" ? place : ".");
}

/** Maps are merged key by key. Any other value replaces that of the base. */
function merged(base: Fields, own: Fields): Fields {
  const entries = Object.entries(own).map(([key, value]) => {
    const inherited = Object.hasOwn(base, key) ? base[key] : undefined;
    return [key, isMap(value) && isMap(inherited) ? merged(inherited, value) : value] as const;
  });
  return { ...base, ...Object.fromEntries(entries) };
}

function isMap(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function fieldsOf(value: unknown): Fields {
  return isMap(value) ? value : {};
}

function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}
