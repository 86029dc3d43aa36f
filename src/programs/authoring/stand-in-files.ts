/**
 * Keeps stand-ins away from real secrets. A stand-in is written only into a file that was missing when the command
 * began, or that is still as an earlier `vigo apply` with stand-ins left it.
 */
import { Refused, systemCode } from "../../adapters/os/refused.ts";
import { pathOf } from "../../core/policy/subject.ts";
import type { Resource } from "../../core/policy/resource.ts";
import type { Verdict } from "../agent/apply-report.ts";
import type { ResourceContext, Tree } from "../agent/resources/context.ts";
import { digestOfEntry, statusOf } from "../agent/resources/files/entry.ts";
import { MissingFolder } from "../agent/resources/files/file-tree.ts";
import { refusalLine } from "../agent/resources/resource-refusal.ts";
import { RunNotes } from "../agent/run-notes.ts";
import { leftOut } from "./bare-root.ts";
import { standInsIn, type FolderPolicy } from "./folder-policy.ts";

type Note = Readonly<Record<"path" | "digest", string>>;

const missing = "missing";

export class StandInFiles {
  readonly #policy: FolderPolicy;
  readonly #notes: RunNotes<Note>;
  /** The files that may get a stand-in. They are found before the first resource is applied. */
  #free: Set<string> | undefined;

  constructor(policy: FolderPolicy, stateFolder: string) {
    this.#policy = policy;
    this.#notes = new RunNotes(
      stateFolder,
      "stand-ins",
      ({ path, digest }) => typeof path === "string" && typeof digest === "string",
    );
  }

  /** The verdict for a resource that must not be applied; else null. To be asked before each resource. */
  objection(resource: Resource, ctx: ResourceContext): Verdict | null {
    this.#free ??= this.#freeIn(ctx);
    const names = standInsIn(resource, this.#policy).join(", ");
    const path = fileOf(resource);
    if (names === "") return null;
    const next = "put the real secret into secrets/, or add --force-stand-ins on a throw-away machine";
    if (path === null) return leftOut(`it would pass on the stand-in for ${names}; ${next}`);
    if (resource.kind === "file" && resource.once === true && ctx.tree.root === null)
      return leftOut(`it is written once, and would keep the stand-in for ${names} for good; ${next}`);
    // A condition on a path may have brought the resource in since the run began.
    if (digestAt(path, ctx.tree) === missing) this.#free.add(path);
    if (this.#free.has(path)) return null;
    const message = `This file may hold a real secret, so the stand-in for ${names} is not written.`;
    return { result: "failed", detail: refusalLine({ code: "STAND_IN_UNSAFE", message, next }) };
  }

  /** Records the files as the run has left them. */
  save(tree: Tree): void {
    const others = this.#notes.entries.filter(({ path }) => this.#free?.has(path) !== true);
    const own = [...(this.#free ?? [])].flatMap((path) => {
      const digest = digestAt(path, tree);
      return digest === null ? [] : { path, digest };
    });
    this.#notes.save([...others, ...own]);
  }

  #freeIn({ catalog, tree }: ResourceContext): Set<string> {
    const paths = catalog.filter((one) => standInsIn(one, this.#policy).length > 0).flatMap((one) => fileOf(one) ?? []);
    const isFree = (path: string): boolean => {
      const digest = digestAt(path, tree);
      return digest === missing || this.#notes.entries.some((note) => note.path === path && note.digest === digest);
    };
    return new Set(paths.filter(isFree));
  }
}

/** Null if the secret goes to a program or a server. */
function fileOf(resource: Resource): string | null {
  return "url" in resource ? null : pathOf(resource);
}

/** Null if something is there that cannot be read as a file. */
function digestAt(path: string, tree: Tree): string | null {
  try {
    return tree.within(path, (location) => {
      const status = statusOf(location);
      if (status === null) return missing;
      return status.isFile() ? digestOfEntry(location, status.size) : null;
    });
  } catch (caught) {
    if (caught instanceof MissingFolder) return missing;
    if (caught instanceof Refused || systemCode(caught) !== undefined) return null;
    throw caught;
  }
}
