/**
 * Asks git about the checkout that holds a policy's folder: which commit the folder is, and which commits contain which.
 * Names of commits may come from a server, so only full names in hex reach git's command line.
 */
import { spawnSync } from "node:child_process";
import { isPolicyPath } from "../../../adapters/compiler/layout.ts";
import { Refused, systemCode } from "../../../adapters/os/refused.ts";
import { filesFolder } from "../../../core/policy/kinds/files.ts";
import { policyFolders, secretsFolder } from "../../../core/policy/validity.ts";
import { commitPattern } from "../../../core/protocol/version-comment.ts";
import type { CliHost } from "../host.ts";

type Host = Pick<CliHost, "environment" | "pause">;

const limits = { timeout: 120_000, maxBuffer: 67_108_864 } as const;
const fetching = { tries: 3, pauseMs: 5_000 } as const;
/** A hook of git sets these for its own repository, which need not be that of the folder. */
const hookVariables = { GIT_DIR: undefined, GIT_WORK_TREE: undefined, GIT_INDEX_FILE: undefined };
const policyPaths = ["--", ":(glob)*.vgo", filesFolder, ...policyFolders];

interface Ran {
  readonly isOk: boolean;
  readonly out: string;
  /** The first line of git's complaint. */
  readonly why: string;
}

function git({ environment }: Host, folder: string, args: readonly string[]): Ran {
  const env = { ...environment, ...hookVariables, LC_ALL: "C", GIT_TERMINAL_PROMPT: "0", GIT_OPTIONAL_LOCKS: "0" };
  const all = ["-C", folder, "-c", "core.fsmonitor=", "-c", "gc.auto=0", "-c", "log.showSignature=false", ...args];
  const { status, stdout, stderr, error } = spawnSync("git", all, { env, encoding: "utf8", ...limits });
  if (error !== undefined)
    return { isOk: false, out: "", why: systemCode(error) === "ENOENT" ? "git is not installed" : error.message };
  return { isOk: status === 0, out: stdout, why: (stderr.split("\n")[0] ?? "").replace(/^fatal: |\.$/gu, "") };
}

/** Why a folder is no commit. `isInGit` says that its user may have expected one. */
export interface NoCommit {
  readonly why: string;
  readonly next: string;
  readonly isInGit: boolean;
  /** The commit that it has been edited from, if git can tell. */
  readonly head?: Checkout;
}

export function checkoutOf(host: Host, folder: string): Checkout | NoCommit {
  const head = git(host, folder, ["rev-parse", "--show-prefix", "--verify", "--quiet", "HEAD"]);
  const [prefix = "", commit = ""] = head.out.split("\n");
  // The settings of a repository can run programs, so git's distrust of another user's is not overruled.
  if (/dubious ownership|unsafe repository/u.test(head.why)) {
    const next =
      "publish as its owner. If you trust that user, add the repository to safe.directory in your git config";
    return { why: "its repository belongs to another user", next, isInGit: true };
  }
  if (head.why.startsWith("cannot change to"))
    return { why: head.why, next: "check the path given to --stacks", isInGit: false };
  const next = "install git, commit the policy, and publish from that checkout with --stacks DIR";
  if (!head.isOk || !commitPattern.test(commit))
    return { why: head.why || "its repository has no commit yet", next, isInGit: false };
  const tracked = entriesOf(git(host, folder, ["ls-files", "-z", "-v", ...policyPaths]));
  if (tracked.length === 0) return { why: "git tracks none of its files", next, isInGit: false };
  const options = [
    "--porcelain",
    "-z",
    "--no-renames",
    "--untracked-files=all",
    "--ignored",
    "--ignore-submodules=none",
  ];
  const status = git(host, folder, ["status", ...options, ...policyPaths]);
  if (!status.isOk) return { why: status.why, next: "git status", isInGit: true };
  const changed = entriesOf(status).flatMap((entry) => {
    const path = entry.slice(3 + prefix.length).replace(/\/$/u, "");
    return mayStayOutOfGit(entry.slice(0, 2), path) ? [] : path;
  });
  // `git status` does not look at files that are assumed to be unchanged, or that a sparse checkout leaves out.
  const unseen = tracked.flatMap((entry) => (entry.startsWith("H") ? [] : entry.slice(2)));
  const path = [...changed, ...unseen].find(isPolicyPath);
  const checkout = new Checkout(host, folder, commit);
  if (path === undefined) return checkout;
  const why = changed.includes(path)
    ? `${path} has changes that are not committed`
    : `git is told not to check ${path}`;
  return { why, next: "commit or undo the changes, or publish from a fresh clone", isInGit: true, head: checkout };
}

function entriesOf({ out }: Ran): string[] {
  return out.split("\0").filter((entry) => entry !== "");
}

/** A job adds secrets to its checkout, and ignored files such as private keys. */
function mayStayOutOfGit(state: string, path: string): boolean {
  const [top] = path.split("/");
  return (
    (state === "??" && top === secretsFolder) || (state === "!!" && (top === secretsFolder || top === filesFolder))
  );
}

export interface LoggedCommit {
  readonly commit: string;
  readonly author: string;
  readonly subject: string;
}

/** A folder whose policy is that of a commit, unless it is the `head` of one that is not. */
export class Checkout {
  readonly folder: string;
  readonly commit: string;
  readonly #host: Host;
  /** For each commit that was looked for: why it could not be fetched, or null if it is here. */
  readonly #lacks = new Map<string, string | null>();
  readonly #ancestry = new Map<string, boolean>();
  /** Why the clone is still shallow, or null if it is not; undefined until that has mattered. */
  #whyShallow: string | null | undefined;

  constructor(host: Host, folder: string, commit: string) {
    this.#host = host;
    this.folder = folder;
    this.commit = commit;
  }

  /** Whether `newer` is `older`, or descends from it. Only a yes is certain: see `whyUnsure`. */
  async contains(newer: string, older: string): Promise<boolean> {
    if (newer === older) return true;
    // All that a commit contains comes with it.
    if ((await this.#obtain(newer)) !== null) return false;
    const key = `${newer} ${older}`;
    const ask = (): boolean => this.#git("merge-base", "--is-ancestor", hex(older), hex(newer)).isOk;
    const isSo = this.#ancestry.get(key) ?? (ask() || ((await this.#deepen()) && ask()));
    this.#ancestry.set(key, isSo);
    return isSo;
  }

  /** Why this clone may not see all its ancestors, or, if `commit` is given, whether that descends from it; null if it does. */
  async whyUnsure(commit?: string): Promise<string | null> {
    await this.#deepen();
    if (this.#whyShallow !== null) return `this clone is shallow, and cannot be deepened (${this.#whyShallow})`;
    const lack = commit === undefined ? null : await this.#obtain(commit);
    return lack === null ? null : `that commit cannot be fetched (${lack})`;
  }

  /** The newest commits up to `to` that change the policy, without those that `from` contains. */
  log(from: string, to: string): LoggedCommit[] {
    const options = ["-z", "--full-history", "--max-count=100", "--format=%H%n%an%n%s"];
    return entriesOf(this.#git("log", ...options, `${hex(from)}..${hex(to)}`, ...policyPaths)).map((entry) => {
      const [commit = "", author = "", subject = ""] = entry.split("\n");
      return { commit, author, subject };
    });
  }

  /** The first parent of a commit, or the commit itself if it has none here. */
  parentOf(commit: string): string {
    return this.#git("rev-parse", "--verify", "--quiet", `${hex(commit)}^`).out.trim() || commit;
  }

  /** The changes of the policy from one commit to another, without lines of context. */
  patch(from: string, to: string): string {
    return this.#git("diff-tree", "-r", "-U0", "--full-index", "--no-renames", hex(from), hex(to), ...policyPaths).out;
  }

  async #obtain(commit: string): Promise<string | null> {
    const isHere = (): boolean => this.#has(commit);
    if (!this.#lacks.has(commit)) this.#lacks.set(commit, isHere() ? null : await this.#fetch(isHere, commit));
    return this.#lacks.get(commit) ?? null;
  }

  /** Fetches the history that a shallow clone lacks, once. Returns whether it has tried that now. */
  async #deepen(): Promise<boolean> {
    if (this.#whyShallow !== undefined) return false;
    const isWhole = (): boolean => !this.#git("rev-parse", "--is-shallow-repository").out.startsWith("true");
    const wasWhole = isWhole();
    this.#whyShallow = wasWhole ? null : await this.#fetch(isWhole, this.commit, "--unshallow");
    return !wasWhole;
  }

  /** Returns why what is wanted is still not here, or null. The work tree and the local branches stay as they are. */
  async #fetch(isHere: () => boolean, commit: string, ...options: string[]): Promise<string | null> {
    const remotes = this.#git("remote").out.split("\n");
    const remote = remotes.includes("origin") ? "origin" : (remotes[0] ?? "");
    if (remote === "") return "this clone has no remote";
    const fetch = ["fetch", "--quiet", "--no-tags", "--no-recurse-submodules", ...options, "--", remote];
    for (let tries = 1; ; tries++) {
      // Not every remote gives out a commit by its name.
      const byName = this.#git(...fetch, hex(commit));
      const { isOk, why } = byName.isOk ? byName : this.#git(...fetch);
      if (isHere()) return null;
      if (isOk) return `${remote} does not have it`;
      if (tries === fetching.tries || !(await this.#host.pause(fetching.pauseMs))) return why;
    }
  }

  #has(commit: string): boolean {
    return this.#git("cat-file", "-e", `${hex(commit)}^{commit}`).isOk;
  }

  #git(...args: string[]): Ran {
    return git(this.#host, this.folder, args);
  }
}

function hex(commit: string): string {
  if (commitPattern.test(commit)) return commit;
  throw new Refused({ code: "ANSWER_INVALID", message: "The server gave an invalid name of a commit.", value: commit });
}
